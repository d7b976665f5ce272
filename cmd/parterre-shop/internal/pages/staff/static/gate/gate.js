// The scanner at a gate. It asks the shop. Without an answer it decides by its list, and sends the scans later.

import { clock, countInside, decide, say } from './decide.js';
import { keep, kept } from './scans.js';

const form = document.getElementById('scan');
const { gate } = form.elements;
const output = document.getElementById('answer');
const confirmation = document.getElementById('confirm'); // a page that was cached before an upgrade lacks it
const path = form.getAttribute('action');
const { event } = form.dataset;

// text returns a text of the page in its language, with values in place of their names in braces.
const text = (name, values = {}) => form.dataset[`say${name}`].replace(/\{(\w+)\}/g, (_, key) => values[key]);
const refusal = name => ({ good: false, word: text(name), more: text(`${name}More`) });

const patience = 3_000; // of a visitor who waits at the gate, in milliseconds
const pause = 10_000; // between two looks for a connection
// A list is read anew after this time: the shorter it is, the sooner the phone knows of returned and passed-on tickets.
const listAge = () => Math.min(Math.max(30_000, 15 * tickets.size), 300_000);
const most = 500; // scans at once

const scans = await kept(event).catch(() => []); // that were let in here
const inside = new Map(scans.map(s => [s.ticket, s])); // the last one of each
let list; // of tickets
let tickets = new Map(); // the same by name
let trouble = ''; // with the connection
let isKept = false; // whether the page opens without a connection

// ---- what the shop says

const troubles = { 401: text('SignedOut'), 403: text('Forbidden') };

const send = async (some, time) => {
  const headers = { 'Content-Type': 'application/json' };
  try {
    const answer = await fetch(`${path}/scans`, {
      method: 'POST', body: JSON.stringify(some), headers, signal: AbortSignal.timeout(time),
    });
    trouble = troubles[answer.status] ?? '';
    if (!answer.ok) throw new Error(answer.status);
    return await answer.json();
  } catch (error) {
    trouble ||= text('Offline');
    throw error;
  }
};

// store caches a file for use without a connection. The sign-in page is not cached.
const store = async url => {
  const answer = await fetch(url);
  if (!answer.ok || answer.redirected) throw new Error(answer.status);
  await globalThis.caches?.open('gate').then(cache => cache.put(url, answer.clone()));
  return answer;
};

const readList = async () => {
  list = await (await store(`${path}/tickets.json`)).json();
  tickets = new Map(list.tickets.map(t => [t.ticket, t]));
};

// ---- one ticket

const newID = () => [...crypto.getRandomValues(new Uint8Array(16))].map(b => b.toString(16).padStart(2, '0')).join('');

const remember = async scan => {
  await keep([scan]);
  scans.push(scan);
  inside.set(scan.ticket, scan);
};

const decideHere = async scan => {
  if (!list) return refusal('NoList');
  const answer = say(list, await decide(list, tickets, inside, scan.code, scan.since, scan.confirmed));
  answer.holder = tickets.get(answer.ticket)?.holder;
  if (!answer.good) return answer;
  try {
    await remember({ ...scan, ticket: answer.ticket, place: answer.place, offline: true, done: false });
    return answer;
  } catch {
    return refusal('Private');
  }
};

// Offline scans are sent before the shop is asked again. Otherwise the shop would let their tickets in once more.
const check = async (code, confirmed = false) => {
  const now = new Date();
  const scan = { id: newID(), event, code, confirmed, gate: gate.value, at: now.toISOString(), since: now.getTime() };
  if (trouble || scans.some(s => !s.done)) return decideHere(scan);
  const [answer] = await send([scan], patience).catch(() => []);
  if (!answer || answer.open) return decideHere(scan);
  if (answer.good) await remember({ ...scan, ticket: answer.ticket, place: answer.place, done: true }).catch(() => {});
  return answer;
};

// letOut needs a connection, since all gates have to know. Offline scans have to be sent first.
const letOut = async code => {
  const scan = { id: newID(), code, gate: gate.value, at: new Date().toISOString(), out: true };
  const answers = scans.some(s => !s.done) ? [] : await send([scan], patience).catch(() => []);
  if (!answers[0] || answers[0].open) return refusal('NotOut');
  if (answers[0].good) {
    const { ticket } = answers[0];
    Object.assign(inside.get(ticket) ?? tickets.get(ticket) ?? {}, { left: Date.now() });
    await keep(scans.filter(s => s.ticket === ticket)).catch(() => {});
  }
  return answers[0];
};

let sound;
const beep = good => {
  navigator.vibrate?.(good ? 80 : [250, 100, 250]);
  sound ??= new AudioContext();
  const tone = sound.createOscillator();
  tone.frequency.value = good ? 1200 : 220;
  tone.connect(sound.destination);
  tone.start();
  tone.stop(sound.currentTime + (good ? 0.12 : 0.5));
};

const element = (name, className, textContent) => Object.assign(document.createElement(name), { className, textContent });

const write = (kind, { word, more = '', place = '', holder = '', missing = '', unverified }) => {
  output.className = `answer ${kind}`;
  output.querySelector('strong').textContent = word;
  output.querySelector('.why').textContent = more;
  output.querySelector('.where').textContent = place;
  output.querySelector('.holder').textContent = holder;
  output.querySelector('.missing').textContent = missing;
  if (confirmation) confirmation.elements.confirmed.hidden = !unverified;
};

const recent = document.getElementById('recent');
const mostRecent = 5;

const show = answer => {
  write(answer.missing ? 'warn' : answer.good ? 'good' : 'bad', answer);
  const line = document.createElement('li');
  const details = [answer.place, clock(Date.now(), list?.zone)].filter(Boolean).join(' · ');
  line.append(element('span', answer.good ? '' : 'bad', answer.word), element('span', 'soft', details));
  const lines = recent.querySelector('ul');
  lines.replaceChildren(line, ...[...lines.children].slice(0, mostRecent - 1));
  recent.hidden = false;
  beep(answer.good && !answer.missing);
};

// Scanners with a keyboard are faster than answers.
let last = Promise.resolve();
let shown = ''; // the last code, so that a visitor who leaves need not show it again
const take = (code, decide = check) => {
  shown = code;
  last = last.then(async () => {
    write('', { word: '…' }); // an old answer must not be taken for the next visitor's
    show(await decide(code));
    showState();
  }).catch(error => console.error(error)); // the next one is checked all the same
  return last;
};

form.addEventListener('submit', e => {
  e.preventDefault();
  const { code } = form.elements;
  if (e.submitter?.name === 'out') take(code.value || shown, letOut);
  else take(code.value);
  code.value = '';
});

confirmation?.addEventListener('submit', e => {
  e.preventDefault();
  take(shown || confirmation.elements.code.value, code => check(code, true));
});

// A scanner types wherever the focus is, and its Enter would press the last button again.
document.addEventListener('keydown', e => {
  const isTyped = e.key.length === 1 && e.key !== ' ' && !e.ctrlKey && !e.metaKey;
  if (isTyped && !e.target.matches('input')) form.elements.code.focus();
});

gate.value ||= localStorage.getItem('gate') ?? '';
gate.addEventListener('change', () => localStorage.setItem('gate', gate.value));

// ---- the camera

const video = document.getElementById('video');
const camera = document.getElementById('camera');
const torch = document.getElementById('torch');

// Where the browser reads no codes, a script does.
const newReader = async () => {
  const formats = await globalThis.BarcodeDetector?.getSupportedFormats() ?? [];
  const { BarcodeDetector } = formats.includes('qr_code') ? globalThis : await import('./qr.js');
  return new BarcodeDetector({ formats: ['qr_code'] });
};

// A ticket that stays before the camera is scanned once, however slow the phone is.
const look = async reader => {
  const again = 3_000;
  let before = '';
  let seen = 0;
  for (;;) {
    const [found] = document.hidden ? [] : await reader.detect(video).catch(() => []);
    if (found && found.rawValue !== before) await take(found.rawValue);
    if (found) [before, seen] = [found.rawValue, Date.now()];
    else if (Date.now() - seen > again) before = '';
    await new Promise(done => setTimeout(done, 80));
  }
};

camera.hidden = !navigator.mediaDevices;
camera.addEventListener('click', async () => {
  camera.disabled = true;
  try {
    const reader = await newReader();
    const wanted = { facingMode: 'environment', width: { ideal: 1280 } };
    video.srcObject = await navigator.mediaDevices.getUserMedia({ video: wanted });
    video.hidden = false;
    await video.play();
    camera.hidden = true;
    const [track] = video.srcObject.getVideoTracks();
    torch.hidden = !track.getCapabilities?.().torch;
    torch.addEventListener('click', () => {
      const on = torch.getAttribute('aria-pressed') !== 'true';
      torch.setAttribute('aria-pressed', on);
      track.applyConstraints({ advanced: [{ torch: on }] });
    });
    navigator.wakeLock?.request('screen').catch(() => {});
    look(reader);
  } catch {
    camera.disabled = false;
    camera.textContent = text('NoCamera');
  }
});

// ---- offline scans

// upload sends the pending scans. If no scans are pending, it tests the connection.
const upload = async () => {
  let decided;
  do {
    const some = scans.filter(s => !s.done).slice(0, most);
    const answers = await send(some, 20 * patience);
    decided = some.filter((_, i) => !answers[i].open);
    some.forEach((scan, i) => {
      scan.done = !answers[i].open;
      if (scan.done && !answers[i].good) scan.conflict = `${answers[i].word}. ${answers[i].more}`;
    });
    await keep(decided);
  } while (decided.length);
};

const showState = () => {
  const waiting = scans.filter(s => !s.done).length;
  const valid = list?.tickets.filter(t => !t.void).length;
  const state = document.getElementById('state');
  state.hidden = false;
  state.textContent = [
    trouble || text('Connected'),
    list && isKept ? text('List', { n: valid, time: clock(list.at, list.zone) }) : text('NotReady'),
    waiting ? text('Waiting', { n: waiting }) : '',
  ].join(' ');
  const isAlone = Boolean(list && (trouble || waiting)); // the shop's figures are stale then
  const count = document.getElementById('inside');
  count.hidden = !isAlone;
  count.textContent = isAlone ? text('Inside', { n: countInside(tickets, inside) }) : '';
  document.querySelector('.live').hidden = isAlone;
  const conflicts = scans.filter(s => s.conflict);
  const section = document.getElementById('conflicts');
  section.hidden = !conflicts.length;
  section.querySelector('ul').replaceChildren(...conflicts.map(s => {
    const line = document.createElement('li');
    line.textContent = `${clock(s.since, list?.zone)} ${s.place}: ${s.conflict}`;
    return line;
  }));
};

const files = [
  location.pathname, '/shop.css', '/icon.svg', '/staff/static/staff.css', '/staff/static/event.js',
  '/staff/static/list.js',
  ...['gate.css', 'gate.js', 'decide.js', 'scans.js', 'qr.js'].map(name => `/staff/static/gate/${name}`),
];

const prepare = async () => {
  await navigator.serviceWorker?.register('/staff/gate/worker.js', { scope: '/staff/gate/' });
  await navigator.serviceWorker?.ready;
  await Promise.all(files.map(store));
  isKept = true;
  showState();
};

const refresh = async () => {
  await upload().catch(() => {});
  if (!list || !trouble && Date.now() - list.at > listAge()) await readList().catch(() => {});
  showState();
  setTimeout(refresh, pause);
};
prepare().catch(() => {});
last = send([], patience).catch(() => {}); // the first ticket waits until the connection is tested
last.then(refresh);
