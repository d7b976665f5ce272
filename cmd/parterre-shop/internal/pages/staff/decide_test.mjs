// Tests of the phones' decisions without a connection: node --test decide_test.mjs

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { chooseCode, clock, countInside, decide, say } from './static/gate/decide.js';

const { publicKey, privateKey } = await crypto.subtle.generateKey('Ed25519', true, ['sign', 'verify']);
const key = Buffer.from(await crypto.subtle.exportKey('raw', publicKey)).toString('base64');
const base45 = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:';

const codeOf = async (ticket, event = 'opening', mark = 'MARKED') => {
  const text = new TextEncoder().encode(`parterre ticket\n${event}\n${ticket}`);
  const signature = new Uint8Array(await crypto.subtle.sign('Ed25519', privateKey, text));
  let code = '';
  for (let i = 0; i < signature.length; i += 2) {
    const n = 256 * signature[i] + signature[i + 1];
    code += base45[n % 45] + base45[Math.floor(n / 45) % 45] + base45[Math.floor(n / 2025)];
  }
  return `${ticket}/${mark}/${code}`;
};

const now = Date.UTC(2030, 4, 1, 18);
const list = {
  event: 'opening', mark: 'MARKED', key, doors: 0, cancelled: false, others: { OTHERS: 'Hamlet' },
  words: { already_inside: ['Already in since {since} at gate {gate}', '{place}'] },
};
const tickets = new Map([
  ['GOOD-1', { place: 'A-1-1' }],
  ['VOID-1', { place: 'A-1-2', void: 'split' }],
  ['IN-1', { place: 'A-1-3', since: now - 60_000, gate: 'N2' }],
  ['HERE-1', { place: 'A-1-4' }],
  ['OUT-1', { place: 'A-1-5', left: now - 5000 }],
  ['OUT-2', { place: 'A-1-6', left: now - 5000 }],
  ['BACK-1', { place: 'A-1-7', left: now - 5000 }],
  ['OUT-3', { place: 'A-1-8', since: now - 60_000, gate: 'N2' }],
]);
const inside = new Map([
  ['HERE-1', { since: now - 1000, gate: 'S1' }], ['NEW-2', { since: now - 1000, gate: 'S1' }],
  ['OUT-2', { since: now - 60_000, gate: 'S1' }], ['BACK-1', { since: now - 1000, gate: 'S1' }],
  ['OUT-3', { since: now - 60_000, gate: 'N2', left: now - 1000 }],
]);
const resultOf = async (code, change = {}) => (await decide({ ...list, ...change }, tickets, inside, code, now)).result;

test('each ticket is decided as the shop would', async () => {
  for (const [ticket, result] of Object.entries({
    'GOOD-1': 'good', 'VOID-1': 'split', 'IN-1': 'already_inside', 'HERE-1': 'already_inside',
    'NEW-1': 'newer', 'NEW-2': 'already_inside', 'OUT-1': 'good', 'OUT-2': 'good', 'OUT-3': 'good',
    'BACK-1': 'already_inside',
  })) assert.equal(await resultOf(await codeOf(ticket)), result, ticket);
});

test('what is typed is looked up, and never trusted', async () => {
  assert.equal(await resultOf(' good-1\n'), 'good');
  assert.equal(await resultOf('NEW-1'), 'unknown_ticket');
  assert.equal(await resultOf(''), 'unknown_ticket');
});

test('the number of a ticket that has a code needs a confirmation', async t => {
  const sold = new Map([['SOLD-1', { place: 'A-1-1', has_code: true }]]);
  const resultFor = async (code, confirmed) => (await decide(list, sold, new Map(), code, now, confirmed)).result;
  const forged = (await codeOf('SOLD-2')).replace('SOLD-2', 'SOLD-1');
  assert.equal(await resultFor(await codeOf('SOLD-1')), 'good');
  assert.equal(await resultFor('SOLD-1'), 'unverified');
  assert.equal(await resultFor('SOLD-1', true), 'good');
  assert.equal(await resultFor(`${forged}é`), 'unverified');
  t.mock.method(crypto.subtle, 'importKey', () => Promise.reject(new Error('the browser checks no signatures')));
  assert.equal(await resultFor(forged), 'unverified');
});

test('a browser without Ed25519 checks signatures all the same', async t => {
  t.mock.method(crypto.subtle, 'importKey', () => Promise.reject(new DOMException('', 'NotSupportedError')));
  for (let i = 0; i < 16; i++) {
    const code = await codeOf(`LATER-${i}`);
    assert.equal(await resultOf(code), 'newer');
    assert.equal(await resultOf(code.replace('LATER', 'OTHER')), 'forged');
    const at = code.length - 96 + 6 * i;
    assert.equal(await resultOf(code.slice(0, at) + (code[at] === '0' ? '1' : '0') + code.slice(at + 1)), 'forged');
  }
  assert.equal(await resultOf(`GOOD-1/MARKED/${'0'.repeat(96)}`), 'forged');
  assert.equal(await resultOf('GOOD-1/MARKED/'), 'forged');
});

test('a code that the shop did not sign lets nobody in', async () => {
  const code = await codeOf('GOOD-1');
  assert.equal(await resultOf(code.replace('GOOD-1', 'GOOD-2')), 'forged');
  assert.equal(await resultOf(code.slice(0, -3)), 'forged');
  assert.equal(await resultOf('GOOD-1/MARKED/'), 'forged');
  assert.equal(await resultOf(await codeOf('GOOD-1', 'matinee')), 'forged');
});

test('the event has to be this one, and open', async () => {
  const other = await decide(list, tickets, inside, await codeOf('GOOD-1', 'hamlet', 'OTHERS'), now);
  assert.deepEqual(other, { result: 'other_event', event: 'Hamlet' });
  assert.equal(await resultOf(await codeOf('GOOD-1'), { doors: now + 1 }), 'doors_closed');
  assert.equal(await resultOf(await codeOf('GOOD-1'), { cancelled: true }), 'event_cancelled');
});

test('words say since when and where', async () => {
  const answer = say(list, await decide(list, tickets, inside, 'IN-1', now));
  assert.match(answer.word, /^Already in since \d\d:\d\d \(.*1.*\) at gate N2$/);
  const today = say({ ...list, words: { ...list.words, inside_no_gate: ['Already in since {since}', ''] } },
    { result: 'already_inside', since: Date.now() });
  assert.match(today.word, /^Already in since \d\d:\d\d$/);
  assert.equal(answer.more, 'A-1-3');
  assert.equal(answer.good, false);
});

test('a typed name may have O for 0, and I or l for 1', async () => {
  const name = '01MADPD9J5E4M971KBRSFWS2HG-10';
  const known = new Map([[name, { place: 'A-1-1' }]]);
  assert.equal((await decide(list, known, new Map(), 'Olmad pd9j5 e4m97 Ikbrs fws2hg 1O', now)).ticket, name);
});

test('a ticket that is newer than the list is read through a German keyboard', async () => {
  const plain = base45.toLowerCase();
  const german = plain.replace('yz', 'zy').replace('*+-./:', '(`ß.-ö');
  const keyboards = [plain, german];
  for (let i = 0; i < 50; i++) {
    const code = await codeOf(`NEWYZ-${i}`);
    const arrived = [...code].map(letter => german[base45.indexOf(letter)]).join('')
      .replace(/`([aeiou])/g, (_, vowel) => `${vowel}\u0300`.normalize());
    const { result, ticket } = await decide({ ...list, keyboards }, tickets, inside, arrived, now);
    assert.deepEqual([result, ticket], ['newer', `NEWYZ-${i}`]);
  }
});

test('the phone counts who is inside', () => assert.equal(countInside(tickets, inside), 4));

test('times are told in the zone of the event', () => {
  assert.equal(clock(now, 'Europe/London'), '19:00');
  assert.equal(clock(now, 'Local'), clock(now));
});

const digestOf = text => createHash('sha256').update(`parterre barcode\nopening\n${text}`).digest('base64').slice(0, 16);
const withBarcodes = names => ({
  barcodes: Object.fromEntries(Object.entries(names).map(([text, name]) => [digestOf(text), name])),
  layouts: { scanners: ['yz-/'], computers: ['yz-/', 'zyß-', 'yzß-'] },
});

test('an imported barcode is never guessed', async () => {
  const imported = withBarcodes({ 'y-17': 'GOOD-1', 'z-17': 'VOID-1', 'y-18': 'GOOD-1', lost: 'LOST-1' });
  assert.equal(await resultOf('z118', withBarcodes({ y118: 'GOOD-1' })), 'garbled');
  assert.equal(await resultOf('k7f3p9d2x8hz', withBarcodes({ k7f3p9d2x8hy: 'GOOD-1' })), 'good');
  for (const [code, result] of Object.entries({
    'Y-17': 'good', 'z-17': 'split', 'zß18': 'good', 'zß17': 'garbled', 'y-19': 'unknown_ticket', lost: 'unknown_ticket',
  })) assert.equal(await resultOf(code, imported), result, code);
});

test('the camera prefers an imported barcode, and then a QR code', async () => {
  const coupon = { format: 'ean_13', rawValue: '4000000000006' };
  const link = { format: 'qr_code', rawValue: 'https://theatre.test' };
  const bars = { format: 'code_128', rawValue: 'Y-17' };
  const imported = { ...list, ...withBarcodes({ 'y-17': 'GOOD-1' }) };
  assert.equal(await chooseCode(imported, [coupon, link, bars], link.rawValue), bars);
  assert.equal(await chooseCode(list, [coupon, link], ''), link);
  assert.equal(await chooseCode(undefined, [coupon, bars], bars.rawValue), bars);
  assert.equal(await chooseCode(imported, [], ''), undefined);
});
