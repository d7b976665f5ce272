// How a phone without a connection decides about a ticket. All of it is here, so that it can be tested.

import { verify } from './ed25519.js';

const base45 = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:';

// decode reads RFC 9285: three characters are two bytes.
const decode = text => Uint8Array.from({ length: Math.floor(text.length / 3) * 2 }, (_, i) => {
  const [low, middle, high] = [0, 1, 2].map(k => base45.indexOf(text[Math.floor(i / 2) * 3 + k]));
  const both = low + 45 * middle + 45 * 45 * high;
  return i % 2 ? both & 255 : both >> 8;
});

// typed returns the name of a typed ticket: in any case and spacing, with O for 0 and I or l for 1.
const typed = text => {
  const digits = text.normalize('NFKC').toUpperCase().replace(/[\s\p{Dash}\p{Cf}]/gu, '').replace(/O/g, '0')
    .replace(/[IL]/g, '1');
  const parts = /^([0-9A-Z]{26})(\d{1,9})$/.exec(digits);
  return parts ? `${parts[1]}-${parts[2]}` : text.trim().toUpperCase();
};

// A key for an accent puts it on the next letter. These are the accents as they stand alone.
const accents = { '\u0300': '`', '\u0301': '´', '\u0302': '^', '\u0303': '~', '\u0308': '¨', '\u030c': 'ˇ' };

// meant returns the code that arrives as these letters through a keyboard. ? stands for a letter that it lacks.
const meant = (letters, keyboard) => {
  const keyOf = letter => base45[keyboard.indexOf(letter)];
  const unaccented = ([base, accent]) => accents[accent] ? `${keyOf(accents[accent]) ?? '?'}${keyOf(base) ?? '?'}` : '?';
  return letters.map(letter => keyOf(letter) ?? unaccented(letter.normalize('NFD'))).join('');
};

// readings returns the codes that a scanner may have meant, the plain one first, as the shop's package scanner does.
const readings = (arrived, keyboards = [base45.toLowerCase()]) => {
  const letters = [...arrived.trim().toLowerCase().replaceAll('ı', 'i')];
  return [...new Set(keyboards.map(keyboard => meant(letters, keyboard)))].flatMap((code, i) => {
    const [, ticket, mark, signature] = /^(?:.Q\d)?([0-9A-Z]{1,26}-\d+)\/([A-Z2-7]{6})\/(.*)$/.exec(code) ?? [];
    return ticket ? [{ ticket, mark, signature, isPlain: i === 0 && !signature.includes('?') }] : [];
  });
};

// isSigned reports whether the shop has signed a code, or returns undefined if the browser cannot check that.
const isSigned = async (list, { ticket, signature }) => {
  const text = new TextEncoder().encode(`parterre ticket\n${list.event}\n${ticket}`);
  try {
    const public_ = Uint8Array.from(atob(list.key), c => c.charCodeAt(0));
    const key = await crypto.subtle.importKey('raw', public_, 'Ed25519', false, ['verify']).catch(error => {
      if (error.name !== 'NotSupportedError') throw error;
    });
    if (!key) return await verify(public_, decode(signature), text);
    return await crypto.subtle.verify('Ed25519', key, decode(signature), text);
  } catch {
    return undefined;
  }
};

const scannedLength = 120; // that only a scanner types

// read returns the ticket in what was scanned or typed, and whether the shop has signed it, or the result if there is none.
// A code whose signature a keyboard has spoilt, or that the browser cannot check, counts as a typed name.
const read = async (list, tickets, code) => {
  const all = readings(code, list.keyboards);
  const ours = all.filter(r => r.mark === list.mark);
  let isChecked = false;
  for (const reading of ours) {
    const signed = await isSigned(list, reading);
    if (signed) return { ticket: reading.ticket, signed };
    isChecked = signed === false;
  }
  if (ours[0]?.isPlain) return isChecked ? { result: 'forged' } : { ticket: ours[0].ticket };
  const known = new Set(ours.map(r => r.ticket).filter(name => tickets.has(name)));
  if (known.size === 1) return { ticket: [...known][0] };
  if (all.length && !ours.length) {
    return { result: 'other_event', event: all.map(r => list.others[r.mark]).find(Boolean) ?? list.elsewhen ?? '?' };
  }
  if (code.length > scannedLength && !code.includes('://') && list.words.garbled) return { result: 'garbled' };
  return code.includes('/') ? { result: 'forged' } : { ticket: typed(code) };
};

const otherCase = letter => letter === letter.toLowerCase() ? letter.toUpperCase() : letter.toLowerCase();

// strokesFor returns the keys that make a text on a computer. A key that its layout lacks is -1.
const strokesFor = (text, computer, hasCapsLock) => {
  const strokeFor = arrived => {
    const letter = hasCapsLock && computer.includes(otherCase(arrived)) ? otherCase(arrived) : arrived;
    return { key: computer.indexOf(letter), letter };
  };
  return [...text].flatMap(letter => {
    const [base, accent] = letter.normalize('NFD');
    return (strokeFor(letter).key < 0 && accents[accent] ? [accents[accent], base] : [letter]).map(strokeFor);
  });
};

// originals returns the texts that a scanner may have read, as the shop's scancode.Originals does.
const originals = (arrived, { scanners, computers }) => computers
  .flatMap(computer => [false, true].map(hasCapsLock => strokesFor(arrived, [...computer], hasCapsLock)))
  .flatMap(strokes => scanners.map(scanner => strokes.map(({ key, letter }) => scanner[key] ?? letter).join('')))
  .map(text => text.replace(/^\][A-Za-z]\d/, ''));

// barcodeKey and digestOf work like the shop's barcodes.Key and barcodes.Digest.
const barcodeKey = text => text.replace(/[\p{Z}\p{Cc}\p{Cf}]/gu, '').replace(/[A-Z]/g, letter => letter.toLowerCase())
  .replace(/^0+(\d{8,})$/, '$1');

const digestOf = async (event, key) => {
  const sum = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(`parterre barcode\n${event}\n${key}`));
  return btoa(String.fromCharCode(...new Uint8Array(sum, 0, 12)));
};

// importedWith returns the names of the imported tickets that have one of some barcodes. It needs HTTPS.
const importedWith = async (list, texts) => {
  if (!list?.barcodes || !globalThis.crypto?.subtle) return [];
  const digests = await Promise.all([...new Set(texts.map(barcodeKey))].map(key => digestOf(list.event, key)));
  return [...new Set(digests.map(digest => list.barcodes[digest]).filter(Boolean))];
};

// areNeighbours works like the function of that name in the shop's package barcodes.
const areNeighbours = (one, other) => one.length < 12 && one.replace(/[a-z]/g, 'a') === other.replace(/[a-z]/g, 'a');

// readAny works like read, and also knows the barcodes of imported tickets, which may look like any other code.
const readAny = async (list, tickets, code) => {
  const own = await read(list, tickets, code);
  if (!list.barcodes || own.signed && tickets.has(own.ticket)) return own;
  const exact = await importedWith(list, [code]);
  const readings = exact.length ? [] : originals(code, list.layouts);
  const isDoubtful = text => areNeighbours(barcodeKey(code), barcodeKey(text));
  const names = [...exact, ...await importedWith(list, readings.filter(text => !isDoubtful(text)))];
  const doubtful = await importedWith(list, readings.filter(isDoubtful));
  if (names.length > 1 || doubtful.some(name => name !== names[0])) return { result: 'garbled' };
  return tickets.has(names[0]) ? { ticket: names[0], signed: true } : own;
};

// chooseCode returns the code to check, of all that the camera sees: another system's ticket often has several.
export const chooseCode = async (list, seen, before) => {
  const holders = await Promise.all(seen.map(code => importedWith(list, [code.rawValue])));
  const imported = seen.filter((_, i) => holders[i].length);
  const best = [imported, seen.filter(code => code.format === 'qr_code')].find(some => some.length) ?? seen;
  return best.find(code => code.rawValue === before) ?? best[0];
};

// entryOf returns when and where a ticket's holder came in, if the holder is still inside.
const entryOf = (tickets, inside, ticket) => {
  const known = tickets.get(ticket);
  const before = inside.get(ticket) ?? known;
  const isOut = Math.max(before?.left ?? 0, known?.left ?? 0) > before?.since; // a gate has checked the ticket out
  return before?.since && !isOut ? before : undefined;
};

// countInside returns how many are inside, by the list and by this phone's scans.
export const countInside = (tickets, inside) =>
  [...new Set([...tickets.keys(), ...inside.keys()])].filter(ticket => entryOf(tickets, inside, ticket)).length;

// decide returns a key of the list's words, and what fills them. inside are the tickets that this phone has let in.
// tickets has the list's tickets by their names. confirmed says that the steward vouches for a ticket's name.
export const decide = async (list, tickets, inside, code, now, confirmed = false) => {
  const shown = await readAny(list, tickets, code);
  if (shown.result) return shown;
  const { ticket, signed } = shown;
  const known = tickets.get(ticket);
  if (!known && !signed) return { result: 'unknown_ticket' };
  const place = known?.place ?? '';
  if (known?.void) return { result: known.void, place };
  if (list.cancelled) return { result: 'event_cancelled', place };
  const entry = entryOf(tickets, inside, ticket);
  if (entry) return { result: 'already_inside', place, since: entry.since, gate: entry.gate };
  if (now < list.doors) return { result: 'doors_closed', place, since: list.doors };
  if (known?.has_code && !signed && !confirmed) return { result: 'unverified', place, ticket };
  if (known?.missing) return { result: 'unanswered', place, ticket, missing: known.missing };
  return { result: known ? 'good' : 'newer', place, ticket };
};

// format returns a function that writes a time in the event's zone, or in the phone's if the browser lacks that zone.
const format = (language, parts) => (milliseconds, timeZone) => {
  try {
    return new Date(milliseconds).toLocaleString(language, { ...parts, timeZone });
  } catch {
    return new Date(milliseconds).toLocaleString(language, parts);
  }
};

export const clock = format('en-GB', { hour: '2-digit', minute: '2-digit' });
const dayOf = format(undefined, { day: 'numeric', month: 'long' });

// say puts a decision into the words that the shop uses, too.
export const say = (list, { result, place = '', since = 0, gate = '', event = '', ticket, missing }) => {
  const day = Math.abs(since - Date.now()) > 12 * 3600_000 ? ` (${dayOf(since, list.zone)})` : '';
  const values = { place, since: clock(since, list.zone) + day, gate: gate || '?', event };
  const texts = (result === 'already_inside' && !gate && list.words.inside_no_gate) || list.words[result];
  const [word, more] = texts.map(text => text.replace(/\{(\w+)\}/g, (_, name) => values[name]));
  const good = ['good', 'newer', 'unanswered'].includes(result);
  return { good, word, more, place, ticket, unverified: result === 'unverified', ...missing && { missing } };
};
