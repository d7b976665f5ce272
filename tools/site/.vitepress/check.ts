// The check of the built site.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** checkSite throws if a page links to a file or section that the site lacks, or loads anything from another site. */
export function checkSite(out: string, base: string) {
  const site = 'https://site.invalid', faults = new Set<string>();
  const pages = new Map(readdirSync(out, { recursive: true, encoding: 'utf8' }).filter(file => file.endsWith('.html'))
    .map(file => [file, readFileSync(join(out, file), 'utf8')]));
  for (const [page, html] of pages) {
    for (const [, tag, link] of html.matchAll(/<(\w+)\s[^<>]*?\b(?:href|src)="(?!data:)([^"]+)"/g)) {
      const url = new URL(link, site + base + page);
      const file = decodeURI(url.pathname).replace(/\/$/, '/index.html').slice(base.length);
      const anchor = decodeURIComponent(url.hash.slice(1));
      if (url.origin !== site) {
        if (tag !== 'a') faults.add(`${page} loads ${link} from another site`);
      } else if (!existsSync(join(out, file)) || anchor && !pages.get(file)?.includes(` id="${anchor}"`)) {
        faults.add(`${page} has a dead link: ${link}`);
      }
    }
  }
  if (faults.size > 0) throw new Error([...faults].join('\n'));
}
