// The scanner at a gate. It asks the shop. Without an answer it decides by its list, and sends the scans later.

import { request } from '../request.js';
import { onSubmit } from '../submit.js';
import * as decisions from './decide.js';
import { keep, kept } from './scans.js';

// On a bad connection just after an upgrade, decide.js may be the cached file of a release without chooseCode.
const { clock, countInside, decide, say, chooseCode = (_, seen) => seen[0] } = decisions;

const form = document.getElementById('scan');
const { gate } = form.elements;
const output = document.getElementById('answer');
const confirmation = document.getElementById('confirm'); // a page that was cached before an upgrade lacks it
const path = form.getAttribute('action');
const { event } = form.dataset;

// text returns a text of the page in its language, with values in place of their names in braces.
const text = (name, values = {}) => (form.dataset[`say${name}`] ?? name) // an older page may lack it
  .replace(/\{(\w+)\}/g, (_, key) => values[key]);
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
let trouble = 'saved' in form.dataset ? text('Offline') : ''; // with the connection
let isBroken = false; // whether this script has failed, so that it may be unable to send scans
let isKept = false; // whether the page opens without a connection

// ---- what the shop says

const troubles = { 401: text('SignedOut'), 403: text('Forbidden') };

// broken shows an error of this script, which must not pass for a missing connection.
const broken = error => {
  console.error(error);
  isBroken = true;
  Object.assign(document.getElementById('state'), { hidden: false, textContent: text('BrokenMore') });
};

// parse returns the value of an answer, or nothing if it is no JSON: a network's own sign-in page may answer, too.
const parse = answer => {
  try {
    return answer?.ok ? JSON.parse(answer.text) : undefined;
  } catch { return undefined; }
};

// send returns the shop's answers to some scans. Without them it returns nothing, and notes the trouble.
const send = async (some, time) => {
  const headers = { 'Content-Type': 'application/json' };
  const answer = await request(`${path}/scans`, { method: 'POST', body: JSON.stringify(some), headers }, time);
  const answers = parse(answer);
  const isError = answer?.status >= 400 && answer.status <= 500;
  trouble = answers !== undefined ? '' : troubles[answer?.status] ?? text(isError ? 'ShopError' : 'Offline');
  isBroken = false;
  return answers;
};

const cache = await globalThis.caches?.open('gate').catch(() => {});
const saved = url => cache?.match(url, { ignoreVary: true }).catch(() => {});

// store caches a file for use without a connection. If the phone is full, the page says that it is not ready.
const store = (url, { body, headers }) => cache?.put(url, new Response(body, { headers })).catch(console.warn);

const listPath = `${path}/tickets.json`;
let hasReadList = false; // until then the list is from an earlier visit

const useList = fresh => {
  list = fresh;
  tickets = new Map(list.tickets.map(t => [t.ticket, t]));
};

const readList = async () => {
  const answer = await request(listPath, {}, 40 * patience);
  const fresh = parse(answer);
  if (!fresh) return;
  await store(listPath, answer);
  useList(fresh);
  hasReadList = true;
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
  if (isBroken) await send([], patience); // it fails again, unless the fault has passed
  if (trouble || scans.some(s => !s.done)) return decideHere(scan);
  const [answer] = await send([scan], patience) ?? [];
  if (!answer || answer.open) return decideHere(scan);
  if (answer.good) await remember({ ...scan, ticket: answer.ticket, place: answer.place, done: true }).catch(() => {});
  return answer;
};

// letOut needs a connection, since all gates have to know. Offline scans have to be sent first.
const letOut = async code => {
  const scan = { id: newID(), code, gate: gate.value, at: new Date().toISOString(), out: true };
  const answers = scans.some(s => !s.done) ? [] : await send([scan], patience) ?? [];
  if (!answers[0] || answers[0].open) return refusal('NotOut');
  if (answers[0].good) {
    const { ticket } = answers[0];
    Object.assign(inside.get(ticket) ?? tickets.get(ticket) ?? {}, { left: Date.now() });
    await keep(scans.filter(s => s.ticket === ticket)).catch(() => {});
  }
  return answers[0];
};

let sound;

// An iPhone starts the sound only at a tap, and stops it at each interruption.
const wakeSound = () => {
  sound ??= new AudioContext();
  sound.resume().catch(() => {});
};
document.addEventListener('click', wakeSound);

const beep = good => {
  navigator.vibrate?.(good ? 80 : [250, 100, 250]);
  wakeSound();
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
    show(await decide(code).catch(error => {
      broken(error);
      return refusal('Broken');
    }));
    showState();
  }).catch(error => console.error(error)); // the next one is checked all the same
  return last;
};

onSubmit(form, (e, button) => {
  e.preventDefault();
  const { code } = form.elements;
  if (button?.name === 'out') take(code.value || shown, letOut);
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
  return new BarcodeDetector({ formats: formats.includes('qr_code') ? formats.filter(f => f !== 'unknown') : ['qr_code'] });
};

// A ticket that stays before the camera is scanned once, however slow the phone is.
const look = async reader => {
  const again = 3_000;
  let before = '';
  let seen = 0;
  for (;;) {
    const found = await chooseCode(list, document.hidden ? [] : await reader.detect(video).catch(() => []), before);
    if (found && found.rawValue !== before) await take(found.rawValue);
    if (found) [before, seen] = [found.rawValue, Date.now()];
    else if (Date.now() - seen > again) before = '';
    await new Promise(done => setTimeout(done, 80));
  }
};

let reader;
let track; // of the camera

const keepAwake = () => navigator.wakeLock?.request('screen').catch(() => {});

const offerCamera = () => {
  camera.disabled = camera.hidden = false;
  video.hidden = torch.hidden = true;
};

const startCamera = async () => {
  camera.disabled = true;
  track?.stop();
  track = undefined;
  try {
    if (!reader) {
      reader = await newReader();
      look(reader);
    }
    const wanted = { facingMode: 'environment', width: { ideal: 1280 } };
    video.srcObject = await navigator.mediaDevices.getUserMedia({ video: wanted });
    [track] = video.srcObject.getVideoTracks();
    track.addEventListener('ended', offerCamera);
    video.hidden = false;
    await video.play();
    camera.hidden = true;
    torch.hidden = !track.getCapabilities?.().torch;
    torch.setAttribute('aria-pressed', false);
    keepAwake();
  } catch (error) {
    console.warn(error);
    offerCamera();
    camera.textContent = text(error instanceof DOMException ? 'NoCamera' : 'BrokenMore');
  }
};

camera.hidden = !navigator.mediaDevices;
camera.addEventListener('click', startCamera);

torch.addEventListener('click', () => {
  const on = torch.getAttribute('aria-pressed') !== 'true';
  torch.setAttribute('aria-pressed', on);
  track.applyConstraints({ advanced: [{ torch: on }] });
});

// A hidden page loses its wake lock, and may lose the camera.
document.addEventListener('visibilitychange', () => {
  if (document.hidden || !track) return;
  if (track.readyState === 'ended') {
    startCamera();
    return;
  }
  keepAwake();
  video.play().catch(offerCamera);
});

// ---- offline scans

// upload sends the pending scans. If no scans are pending, it tests the connection.
const upload = async () => {
  let decided;
  do {
    const some = scans.filter(s => !s.done).slice(0, most);
    const answers = await send(some, some.length ? 20 * patience : pause);
    if (!answers) return;
    decided = some.filter((_, i) => !answers[i].open);
    some.forEach((scan, i) => {
      scan.done = !answers[i].open;
      if (scan.done && !answers[i].good) scan.conflict = `${answers[i].word}. ${answers[i].more}`;
    });
    await keep(decided).catch(() => {}); // at worst they are sent again
  } while (decided.length);
};

const showState = () => {
  const waiting = scans.filter(s => !s.done).length;
  const valid = list?.tickets.filter(t => !t.void).length;
  const state = document.getElementById('state');
  state.hidden = false;
  state.textContent = [
    isBroken ? text('BrokenMore') : trouble || text('Connected'),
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
  '/staff/static/list.js', '/staff/static/request.js', '/staff/static/submit.js',
  ...['gate.css', 'gate.js', 'decide.js', 'ed25519.js', 'scans.js', 'qr.js'].map(name => `/staff/static/gate/${name}`),
];

// filesIn returns the scripts and styles that a file loads. After an upgrade they may be more than this script knows.
const filesIn = ({ text, url }) => [...text.matchAll(/(?:^import .* from '|<(?:script|link) [^>]*")([\w./-]+\.(?:js|css))['"]/gm)]
  .map(([, name]) => new URL(name, url).pathname);

let isPrepared = false; // whether this page has cached its files

// prepare caches all files or none, since they must be of one release. The sign-in page is not cached.
const prepare = async () => {
  if (!navigator.serviceWorker) return;
  const worker = navigator.serviceWorker.register('/staff/gate/worker.js', { scope: '/staff/gate/' });
  worker.then(() => navigator.serviceWorker.ready).then(showReadiness, console.warn);
  if (isPrepared) return;
  const answers = new Map();
  for (let urls = files; urls.length;) {
    await Promise.all(urls.map(async url => answers.set(url, await request(url))));
    if (![...answers.values()].every(answer => answer?.ok && !answer.redirected)) return;
    urls = [...answers.values()].flatMap(filesIn).filter(url => !answers.has(url));
  }
  await Promise.all([...answers].map(([url, answer]) => store(url, answer)));
  isPrepared = true;
};

// Over plain HTTP a browser caches nothing, and the open page has all that it can have.
const showReadiness = async () => {
  const worker = await navigator.serviceWorker?.getRegistration().catch(() => {});
  const hasFiles = (await Promise.all([...files, listPath].map(saved))).every(Boolean);
  isKept = !navigator.serviceWorker || Boolean(worker?.active && worker.scope.endsWith('/gate/') && hasFiles);
  showState();
};

const refresh = async () => {
  try {
    await upload();
    showState();
    if (!list || !trouble && (!hasReadList || Date.now() - list.at > listAge())) await readList();
    if (!isKept || !isPrepared && !trouble) await prepare();
    await showReadiness();
  } catch (error) { broken(error); }
  setTimeout(refresh, pause);
};

const start = async () => {
  const earlier = await (await saved(listPath))?.json().catch(() => {});
  if (earlier) useList(earlier);
  if (!trouble) await send([], patience);
  await showReadiness();
};

last = start().catch(broken); // the first ticket waits until the connection is tested
last.then(refresh);
