// The navigation, made from the tables of contents in docs/README.md.

import type { DefaultTheme } from 'vitepress';
import { addressOf, docs } from './links';

/** sidebarOf returns a group for each heading, with the links in its list. An item "Name: links" is a group, too. */
export function sidebarOf(contents: string): DefaultTheme.SidebarItem[] {
  const sidebar: DefaultTheme.SidebarItem[] = [];
  const add = (to: DefaultTheme.SidebarItem[], text: string) => {
    const items: DefaultTheme.SidebarItem[] = [];
    to.push({ text, items, collapsed: true }); // VitePress opens the groups of the current page
    return items;
  };
  let part = sidebar, section = sidebar;
  for (const line of contents.replace(/\n +/g, ' ').split('\n')) {
    const [, level, title] = /^(#{2,3}) (.+)/.exec(line) ?? [];
    if (level === '##') section = part = add(sidebar, title);
    if (level === '###') section = add(part, title);
    if (!line.startsWith('- ')) continue;
    const name = /^- ([\w ]+): \[/.exec(line)?.[1];
    const items = name ? add(section, name) : section;
    for (const [, words, link] of line.matchAll(/\[([^\]]+)\]\(([^)]+)\)/g)) {
      items.push({ text: words[0].toUpperCase() + words.slice(1).replaceAll('`', ''), link: addressOf(link, docs) });
    }
  }
  return sidebar;
}
