// @ts-check
// Dialog asks one question at a time, keeps its words current, and sends the request that they describe.

import { byId, put, tag, tagWith } from './dom.js';
import { group } from './link.js';
import { eventName, whyLocked } from './parts.js';

/** @import { Proposal, Question, View } from './types.js' */

/** @param {string} selector */
const inDialog = selector => /** @type {HTMLInputElement[]} */ (Array.from(byId('dialog').querySelectorAll(selector)));

/** @param {Error & { code?: string }} problem */
function failureOf({ code, message }) {
  return code === 'version_changed' ? 'The event has just been changed. Read this question again before you confirm.' : message;
}

export class Dialog {
  /**
   * @param {() => View | undefined} current
   * @param {(proposal: Proposal) => Promise<void>} send
   */
  constructor(current, send) {
    this.current = current;
    this.send = send;
    /** @type {{ question: Question, event: string, opener: HTMLElement } | undefined} */
    this.asked = undefined;
    this.isSending = false;
    byId('no').onclick = () => this.close();
    byId('form').oninput = () => this.refresh();
    byId('form').onsubmit = event => {
      event.preventDefault();
      this.confirm();
    };
    document.addEventListener('keydown', event => this.press(event));
  }

  /** @type {(question: Question, event: string, opener: HTMLElement) => void} */
  open(question, event, opener) {
    this.asked = { question, event, opener };
    put('question', question.title);
    put('failure');
    put('fields'); // used fields would keep what was typed
    put('fields', ...(question.fields ?? []).map(({ label, value, mode }) => tag('label', label,
      mode === 'text' ? tag('textarea', value) : tagWith('input', { value, inputmode: mode, autocomplete: 'off' }))));
    byId('veil').hidden = false;
    this.refresh();
    inDialog('input, textarea, #no')[0].focus(); // Enter alone must not pause or release
    inDialog('input')[0]?.select();
  }

  close() {
    if (this.isSending) return;
    byId('veil').hidden = true;
    this.asked?.opener.focus();
    this.asked = undefined;
  }

  /** @returns {Proposal | string} */
  propose() {
    const view = this.current();
    if (view && whyLocked(view)) return whyLocked(view);
    const date = view?.date;
    if (!view || !date || date.event !== this.asked?.event) return 'The desk no longer shows this date.';
    const proposal = this.asked.question.propose(date, inDialog('input, textarea').map(field => field.value), view);
    if (typeof proposal === 'string' || !group) return proposal;
    return { ...proposal, effect: `Only for ${eventName(date)}: ${proposal.effect}` };
  }

  refresh() {
    if (!this.asked || this.isSending) return;
    const proposal = this.propose();
    const isRefused = typeof proposal === 'string';
    if (isRefused) put('effect', tag('span.few', proposal));
    else put('effect', proposal.warning && tag('strong.bad', proposal.warning), proposal.effect);
    put('yes', isRefused ? 'Change it' : proposal.yes);
    byId('yes').toggleAttribute('disabled', isRefused);
  }

  async confirm() {
    const proposal = this.propose();
    if (typeof proposal === 'string' || this.isSending) return;
    this.setSending(true);
    put('failure');
    put('yes', 'Sending …');
    const failure = await this.send(proposal).catch(failureOf);
    this.setSending(false);
    if (failure) {
      put('failure', failure);
      this.refresh();
    } else {
      put('said', `${proposal.yes}: done.`);
      this.close();
    }
  }

  /** @param {boolean} isSending a request that has left cannot be called back */
  setSending(isSending) {
    this.isSending = isSending;
    byId('no').toggleAttribute('disabled', isSending);
  }

  /**
   * Closes on Escape, and keeps Tab within the dialog.
   * @param {KeyboardEvent} event
   */
  press(event) {
    if (!this.asked) return;
    if (event.key === 'Escape') this.close();
    if (event.key !== 'Tab') return;
    event.preventDefault();
    const stops = inDialog(':enabled');
    if (event.shiftKey) stops.reverse();
    stops[(stops.findIndex(stop => stop === document.activeElement) + 1) % stops.length].focus();
  }
}
