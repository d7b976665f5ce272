// @ts-check
// The till is a form that the server draws. This script sends it without leaving the page, one request at a time, and
// brings the page up to date. It adds the keys F2 and F4, and prints.

import { listOfPlaces } from './list.js';
import { request } from './request.js';
import { onSubmit } from './submit.js';

const form = /** @type {HTMLFormElement} */ (document.getElementById('till'));
const entry = /** @type {HTMLInputElement} */ (document.getElementById('text'));
const dialog = /** @type {HTMLDialogElement} */ (form.querySelector('dialog'));
const offline = /** @type {HTMLElement} */ (document.getElementById('offline'));
/** @param {string} name */
const field = name => /** @type {HTMLInputElement | null} */ (form.elements.namedItem(name));

/**
 * Gives an element the attributes and the content of another. Elements stay where they can: a finger may be on one,
 * and fields keep what was typed.
 * @param {Element} old
 * @param {Element} fresh
 */
function update(old, fresh) {
  if (old.localName === 'parterre-seatmap') return;
  // This script sets these attributes by itself.
  const isOwn = (/** @type {string} */ name) => name === 'data-busy' || (old === dialog && name === 'open');
  for (const name of old.getAttributeNames()) if (!fresh.hasAttribute(name) && !isOwn(name)) old.removeAttribute(name);
  for (const { name, value } of fresh.attributes) {
    if (old.getAttribute(name) !== value && !isOwn(name)) old.setAttribute(name, value);
  }
  /** @param {Node} n */
  const kind = n => (n instanceof Element ? [n.localName, n.id, n.getAttribute('name'), n.getAttribute('api')] : [n.nodeName]).join();
  const left = [...old.childNodes];
  const pairs = [...fresh.childNodes].map(child => {
    const at = left.findIndex(n => kind(n) === kind(child));
    return [at < 0 ? child : left.splice(at, 1)[0], child];
  });
  for (const n of left) n.remove();
  /** @type {ChildNode | null} */
  let next = null; // Only texts and new nodes move, so no element loses the focus.
  for (const [kept, child] of pairs.reverse()) {
    const isInPlace = kept instanceof Element && kept !== child && (!next || kept.compareDocumentPosition(next) & Node.DOCUMENT_POSITION_FOLLOWING);
    if (!isInPlace) old.insertBefore(kept, next);
    if (kept !== child && kept instanceof Element) update(kept, /** @type {Element} */ (child));
    else kept.nodeValue = child.nodeValue;
    next = kept;
  }
}

/** @param {string} address of a PDF */
function print(address) {
  document.getElementById('paper')?.remove();
  const frame = Object.assign(document.createElement('iframe'), { id: 'paper', src: address, tabIndex: -1, ariaHidden: 'true' });
  frame.addEventListener('load', () => {
    frame.contentWindow?.print();
    window.focus();
  });
  document.body.append(frame);
}

/** Marks the cart's seats on the seating plan, where they would look sold. */
function markOwnSeats() {
  const { map } = /** @type {any} */ (form.querySelector('parterre-seatmap')) ?? {};
  if (map?.painter) map.mark(document.getElementById('offer')?.dataset.own?.match(/.+/g) ?? []);
}

form.addEventListener('ready', markOwnSeats, true);

let wantsPaper = false;
let poll = 0;
let isAsking = false; // whether this script has opened the dialog

/** @param {boolean} isOpen */
function showDialog(isOpen) {
  isAsking = isOpen;
  if (!dialog.showModal) {
    dialog.toggleAttribute('open', isOpen);
    if (isOpen) dialog.querySelector('input')?.focus();
    return;
  }
  dialog.toggleAttribute('open', !isOpen); // each method expects the other state
  if (isOpen) dialog.showModal();
  else dialog.close();
}

/** @param {boolean} asks whether the server has drawn the dialog open */
function drawn(asks) {
  if (asks !== isAsking || asks !== dialog.hasAttribute('open')) showDialog(asks);
  const refusal = document.getElementById('refused');
  if (asks && refusal && !dialog.contains(refusal)) dialog.prepend(refusal); // else the dialog would cover it
  /** @type {HTMLElement | null} */ (dialog.querySelector('[aria-invalid]'))?.focus();
  const map = form.querySelector('parterre-seatmap');
  const script = '/seatmap.js';
  if (map) import(script).then(() => map.removeAttribute('hidden'), () => {});
  markOwnSeats();
  clearTimeout(poll);
  if ('waits' in form.dataset) {
    // A press that is under way draws the page anyway, and may lead to another cart than this address has.
    poll = window.setTimeout(() => { if (queue.length === 0) ask(location.href); }, 1000);
  } else if (wantsPaper) {
    const link = /** @type {HTMLAnchorElement | null} */ (document.getElementById('print'));
    if (link) print(link.href);
    wantsPaper = false;
  }
}

/**
 * Sends a request until the shop answers. A form that comes twice counts once.
 * @param {string} address
 * @param {RequestInit} options
 */
async function send(address, options) {
  for (;;) {
    const answer = await request(address, options);
    const page = new DOMParser().parseFromString(answer?.text ?? '', 'text/html');
    if (answer && (answer.status <= 500 || page.querySelector('.staff'))) return { answer, page }; // else it is a proxy's
    offline.hidden = false;
    await new Promise(resolve => { setTimeout(resolve, 1000); });
  }
}

/**
 * A link's address, or a button with the value that it had and the typed text.
 * @typedef {{ to: string | HTMLButtonElement, value: string, text: string }} Press
 */
/** @type {Press[]} */
const queue = [];
let isLeaving = false;

/**
 * Carries a press out, and reports whether later presses still count. A price's count is read now, so that a second
 * tap builds on the first. Any other button with a new value now stands for another seat or sum, and does nothing.
 * @param {Press} press
 */
async function carryOut({ to, value: pressed, text }) {
  const isLink = typeof to === 'string';
  if (!isLink && (to.disabled || !to.isConnected || (to.name !== 'press' && to.value !== pressed))) {
    return to.name === 'pay'; // else the cart is not what a waiting payment was meant for
  }
  const cart = field('cart')?.value;
  const customer = field('customer')?.value;
  const data = new FormData(form);
  if (!isLink && to.name) data.append(to.name, to.value);
  data.set('text', text);
  const body = new URLSearchParams([...data].map(([name, value]) => [name, String(value)]));
  const { answer, page } = await (isLink ? send(to, {}) : send(form.action, { method: 'POST', body }));
  const fresh = page.getElementById('till');
  if (!fresh) { // The answer is another page: an order, a question, or the page for signing in.
    isLeaving = true;
    entry.value = text;
    if (isLink) location.assign(to);
    else to.click();
    return false;
  }
  const asks = fresh.querySelector('dialog[open]') !== null;
  wantsPaper ||= answer.ok && ['cash', 'terminal', 'credit'].includes(body.get('pay') ?? '');
  update(form, fresh);
  const found = document.getElementById('found'); // Its page answers a form, and has no address of its own.
  if (answer.ok && !found) history.replaceState(null, '', answer.url);
  if (answer.ok && body.has('pick')) /** @type {any} */ (form.querySelector('parterre-seatmap'))?.map?.clear();
  if (answer.ok && body.has('pick')) /** @type {HTMLInputElement} */ (field('places')).value = '';
  if (field('cart')?.value !== cart) { // The next customer has another name.
    const typed = entry.value;
    form.reset();
    entry.value = typed;
  } else if (field('customer')?.value !== customer) { // The chosen customer replaces what was typed.
    for (const input of ['name', 'mail', 'phone', 'seek'].map(field)) if (input) input.value = input.defaultValue;
  }
  drawn(asks);
  found?.querySelector('a')?.focus();
  return answer.ok;
}

/**
 * @param {Press['to']} to
 * @param {string} text
 */
async function ask(to, text = '') {
  if (queue.push({ to, value: typeof to === 'string' ? '' : to.value, text }) > 1) return;
  form.dataset.busy = '';
  try {
    while (queue.length > 0 && await carryOut(queue[0])) queue.shift();
  } catch (error) {
    offline.hidden = true;
    document.getElementById('broken')?.removeAttribute('hidden');
    throw error;
  } finally {
    queue.length = 0;
    delete form.dataset.busy;
  }
}

onSubmit(form, (e, pressed) => {
  if (isLeaving) return;
  e.preventDefault();
  const button = pressed ?? /** @type {HTMLButtonElement} */ (document.getElementById('enter'));
  const text = button.id === 'enter' ? entry.value : '';
  if (text) entry.value = '';
  const link = /** @type {HTMLButtonElement | null} */ (dialog.querySelector('[value=link]')); // it takes no money
  if (text || button.id !== 'enter') ask(button, text);
  else if (document.activeElement === field('seek')) ask(/** @type {HTMLButtonElement} */ (document.getElementById('search')));
  else if (document.activeElement === field('phone')) ask(/** @type {HTMLButtonElement} */ (dialog.querySelector('[name=reserve]')));
  else if (link && document.activeElement === field('mail')) ask(link);
});

form.addEventListener('click', e => {
  const link = /** @type {Element} */ (e.target).closest('a');
  if (!link || e.ctrlKey || e.metaKey || (link.id !== 'print' && link.pathname !== location.pathname)) return;
  if (link.id === 'print' && navigator.vendor.startsWith('Apple')) return; // WebKit may not print a frame, so a tab opens
  e.preventDefault();
  if (link.id === 'print') print(link.href);
  else ask(link.href);
});

form.addEventListener('select', e => {
  const places = field('places');
  if (places && e instanceof CustomEvent) places.value = listOfPlaces(e.detail);
}, true);

dialog.addEventListener('cancel', e => {
  e.preventDefault();
  document.getElementById('back')?.click();
});

// A scanner is a keyboard: all letters go to one field, and no letter takes money.
document.addEventListener('keydown', e => {
  if (e.defaultPrevented) return; // the seating plan zooms with + - 0
  const button = /^F[24]$/.test(e.key) && form.querySelector(`[aria-keyshortcuts=${e.key}]`);
  const isTyping = /** @type {Element} */ (e.target).matches('input, textarea, select');
  if (button) e.preventDefault();
  if (button && !e.repeat && !isAsking) ask(/** @type {HTMLButtonElement} */ (button));
  else if (/^\S$/.test(e.key) && !e.ctrlKey && !e.metaKey && !isTyping && !isAsking) entry.focus();
});

// The browser has kept the page while an order was open.
window.addEventListener('pageshow', e => {
  if (!e.persisted) return;
  [isLeaving, entry.value] = [false, ''];
  ask(location.href);
});

drawn(dialog.hasAttribute('open'));
