// @ts-check
// The controls. Each one says what it will do, and names the request that does it.

import { counted, decimals, listed, money, number, perMinute, readMoney } from './format.js';
import { eventPath } from './nodes.js';
import { categoryName, hindrance, lineName, runOut } from './parts.js';

/** @import { EventPulse, Question, View } from './types.js' */
/** @typedef {(view: View, date: EventPulse, of: string) => Question} Ask of names a room, category or allotment */

const maxRate = 60_000_000;
const suspiciousPriceFactor = 3;
const maxNoticeCharacters = 280;
const languages = Object.entries({ en: 'English', de: 'German', fr: 'French' });
const overtaken = 'This has been changed meanwhile. Leave it, and look at the desk again.';

/** @type {(date: EventPulse, name: string) => EventPulse['rooms'][0] | undefined} */
const roomOf = (date, name) => date.rooms.find(({ room }) => (room ?? '') === name);

/** @type {(date: EventPulse, name: string) => string} */
const roomPath = ({ event }, name) => eventPath(event) + (name ? `/rooms/${encodeURIComponent(name)}` : '/room');

/** @type {Ask} */
const pause = () => ({
  title: 'Pause the sale?',
  propose: now => (now.state !== 'on_sale' ? overtaken : {
    effect: `Nobody can take a place. ${counted(now.places.held, 'place')} in carts can still be paid for.`
      + (now.rooms.length ? ' Everybody keeps their place in line.' : ''),
    yes: 'Pause the sale',
    method: 'PATCH', path: eventPath(now.event), body: { state: 'paused' }, // no version: new prices must not delay it
  }),
});

/** @type {Ask} */
const resume = () => ({
  title: 'Resume the sale?',
  propose: now => (now.state !== 'paused' ? overtaken : {
    effect: `${counted(now.places.free, 'free place')} can be taken again.${now.rooms.length ? ' The line goes on.' : ''}`,
    yes: 'Resume the sale',
    method: 'PATCH', path: eventPath(now.event), body: { state: 'on_sale', if_version: now.version },
  }),
});

/** @type {Ask} */
const rate = (_, date, name) => ({
  title: `How fast the ${lineName(name)} moves`,
  fields: [{
    label: 'People a minute; empty for as many as fit',
    value: String(roomOf(date, name)?.admit_per_minute || ''),
    mode: 'numeric',
  }],
  propose(now, [text]) {
    const room = roomOf(now, name);
    if (!room) return overtaken;
    const wanted = Number(text);
    if (!/^\d*$/.test(text.trim()) || wanted > maxRate) return `Type a whole number up to ${maxRate}, in digits only.`;
    // To a node, 0 means no limit. A person who types it may mean the opposite.
    if (!wanted && text.trim()) return 'Type 1 or more. For no limit, empty the field. To stop the line, pause the sale.';
    const present = hindrance(now, room) || `It lets in ${perMinute(room.admit_per_minute)} now.`;
    const pace = wanted < 120 ? `${number(wanted)} a minute` : `about ${number(wanted / 60)} new people a second`;
    return {
      effect: `${present} Your shop and its payments must bear ${wanted ? pace : 'a full room at once'}.`,
      yes: `Let in ${perMinute(wanted)}`,
      method: 'POST', path: `${roomPath(now, name)}/rate`, body: { admit_per_minute: wanted },
    };
  },
});

/**
 * Describes a change of price that is large enough to be a typing error, or returns "".
 * @type {(old: number, wanted: number) => string}
 */
function leapOf(old, wanted) {
  if (!old || !wanted) return '';
  if (wanted > old * suspiciousPriceFactor) return `about ${number(wanted / old)} times the present price`;
  return old > wanted * suspiciousPriceFactor ? `about 1/${number(old / wanted)} of the present price` : '';
}

/**
 * Returns the ticket types that would begin to cost more than a category's full price.
 * @type {(view: View, category: string, old: number, wanted: number) => string[]}
 */
function dearerTypes({ settings }, category, old, wanted) {
  return (settings?.ticket_types ?? []).filter(type => {
    const own = type.prices?.[category] ?? type.price;
    return own !== undefined && own <= old && own > wanted;
  }).map(type => type.key);
}

/** @type {Ask} */
function price(view, { currency, categories }, key) {
  const old = categories.find(({ category }) => category === key)?.price ?? 0;
  const value = (old / 10 ** decimals(currency)).toFixed(decimals(currency));
  return {
    title: `The price of ${categoryName(view, key)}`,
    fields: [{ label: `Price in ${currency}, without fees`, value, mode: 'decimal' }],
    propose(now, [text], viewNow) {
      const present = now.categories.find(({ category }) => category === key);
      if (present?.price !== old || now.currency !== currency) return overtaken;
      const wanted = readMoney(text, currency);
      if (wanted === null) return `Type an amount such as ${value}, with no mark between the thousands.`;
      // An event that has no prices yet needs one for every category.
      const others = now.categories.some(other => other.price) ? [] : now.categories.map(other => [other.category, 0]);
      const leap = leapOf(old, wanted);
      const dearer = dearerTypes(viewNow, key, old, wanted);
      return {
        warning: (leap && `Check the amount: it is ${leap}. `)
          + (dearer.length ? `Tickets for ${listed(dearer)} will cost more than this full price. ` : ''),
        effect: `${counted(present.free + present.blocked, 'unsold place')} will cost ${money(wanted, currency)} instead of `
          + `${money(old, currency)}. Carts keep their price.`
          + (viewNow.settings?.ticket_types?.[1] ? ' So do ticket types with prices of their own.' : ''),
        yes: wanted ? `Sell for ${money(wanted, currency)}${leap && `, ${leap}`}` : 'Give them away',
        method: 'PATCH', path: eventPath(now.event),
        body: { prices: Object.fromEntries([...others, [key, wanted]]), if_version: now.version },
      };
    },
  };
}

/** @type {Ask} */
const release = (_view, _date, name) => ({
  title: `Release “${name}”?`,
  propose(now) {
    const kept = now.allotments.find(({ allotment, released }) => allotment === name && !released);
    return !kept ? overtaken : {
      effect: `${counted(kept.free, 'place')} will join the general sale at once. The desk cannot take that back.`
        + (now.rooms.some(({ room }) => room) ? ' A named queue closes when all its allotments are released.' : ''),
      yes: `Release ${counted(kept.free, 'place')}`,
      method: 'PUT', path: `${eventPath(now.event)}/allotments/${encodeURIComponent(name)}`,
      body: { opens_at: null, releases_at: now.at },
    };
  },
});

/** @type {Ask} */
function notice(view, date, name) {
  const gone = runOut(view, name);
  const old = roomOf(date, name)?.notice ?? { en: gone.length ? `${listed(gone)}: no place is free at the moment.` : '' };
  return {
    title: `A notice to the ${lineName(name)}`,
    fields: languages.map(([code, language]) => ({ label: `In ${language}`, value: old[code] ?? '', mode: 'text' })),
    propose(now, values) {
      const room = roomOf(now, name);
      if (!room) return overtaken;
      const texts = values.map(text => text.replace(/\s*[\n\t]\s*/g, ' ').trim());
      const tooLong = texts.findIndex(text => [...text].length > maxNoticeCharacters);
      if (tooLong >= 0) return `Shorten the ${languages[tooLong][1]} text to ${maxNoticeCharacters} characters.`;
      const given = languages.map(([code], i) => [code, texts[i]]).filter(([, text]) => text);
      const readers = room.waiting
        ? `${counted(room.waiting, 'person', 'people')} in line will read it, and everybody who joins later.`
        : 'Everybody who joins the line will read it.';
      return {
        effect: given.length ? readers : 'Without a text, the line sees no notice.',
        yes: given.length ? 'Show the notice' : 'Show no notice',
        method: 'PATCH', path: roomPath(now, name), body: { notice: given.length ? Object.fromEntries(given) : null },
      };
    },
  };
}

/** @type {Record<string, Ask>} */
export const questions = { pause, resume, rate, price, release, notice };
