// @ts-check
import assert from 'node:assert/strict';
import test from 'node:test';

import { Drawing } from './web/drawing.js';

/** @param {object} row */
const drawingOf = row => new Drawing(JSON.stringify({ sections: [{ key: 'A', rows: [row] }] }));

test('null in a chart means that the field is left out', () => {
  const drawing = drawingOf({ rank: null, seats: { count: 2, first: null, x: null, dx: 5 } });
  assert.deepEqual(drawing.order.map(seat => seat.key), ['1', '2']);
  assert.equal(drawing.text, drawingOf({ seats: { count: 2, dx: 5 } }).text);
});

test('0 stays a value', () => {
  assert.equal(drawingOf({ seats: { count: 1, first: 0 } }).order[0].key, '0');
});

test('a row without seats opens', () => {
  assert.deepEqual(drawingOf({ seats: null }).order, []);
});
