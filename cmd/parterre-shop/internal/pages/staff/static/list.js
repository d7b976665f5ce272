// @ts-check

/**
 * Returns names as a list for a field. A name with a comma stands in quotation marks, so that it cannot be read as two.
 * @param {string[]} names
 */
export const listOf = names =>
  names.map(name => (/[,"]/.test(name) ? `"${name.replaceAll('"', '""')}"` : name)).join(', ');

/** @typedef {{ seat?: string, table?: string, area?: string, quantity?: number, type?: string }} Place */

/**
 * Returns what was chosen on the map as such a list.
 * @param {{ seats?: (string | Place)[], tables?: Place[], areas?: Place[] }} choice
 */
export const listOfPlaces = ({ seats = [], tables = [], areas = [] }) => listOf([...seats, ...tables, ...areas].map(p => {
  if (typeof p === 'string') return p;
  return (p.area ? `${p.quantity}*${p.area}` : p.seat ?? p.table) + (p.type ? `=${p.type}` : '');
}));
