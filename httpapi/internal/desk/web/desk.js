// @ts-check
// The on-sale desk: it polls the sale each second, draws it, and opens the controls' questions.

import { drawCourse, toggleOlderMarks } from './course.js';
import { drawCurves } from './curves.js';
import { Dialog } from './dialog.js';
import { byId, put } from './dom.js';
import { drawFigures } from './figures.js';
import { moment, zoneName } from './format.js';
import { takeToken, tokenInAddress } from './link.js';
import { Nodes, isRefusal } from './nodes.js';
import { drawPlan } from './plan.js';
import { questions } from './questions.js';
import { Sale } from './sale.js';
import { drawStock } from './stock.js';
import { askForLink, drawTrouble, showInstead, showSale } from './trouble.js';

const pollMillis = 1000;
const silenceMillis = 5000;

/** @type {import('./types.js').View | undefined} */
let view;
/** @type {typeof view} the view that the reader holds still */
let frozen;
let heardMillis = 0;
let isFetchingHall = false;
let pollNow = () => {};

const nodes = new Nodes(takeToken());
const sale = new Sale(nodes);
const dialog = new Dialog(() => view, async proposal => {
  await nodes.write(proposal);
  pollNow();
});

function draw() {
  const shown = frozen ?? view;
  if (!view || !shown) return;
  const { link, pulse, date } = shown;
  showSale(true);
  drawTrouble(shown, (Date.now() - heardMillis) / 1000, Boolean(frozen));
  for (const drawPart of [drawFigures, drawStock, drawCourse, drawCurves, drawPlan]) drawPart(shown);
  put('freeze', frozen ? 'Follow the sale again' : 'Hold this view still');
  put('link', `Times are in ${zoneName(date)}. This link ${link.steer ? 'can steer' : 'only watches'}, `
    + `and ends ${moment(link.expires_at, pulse.at, date)}.`);
  dialog.refresh();
}

// poll reports whether the link is still good.
async function poll() {
  try {
    view = await sale.poll();
  } catch (problem) {
    return explain(problem);
  }
  heardMillis = Date.now();
  draw();
  if (view.date && !isFetchingHall) fetchHall(view.date);
  return true;
}

/**
 * Runs beside the polls, so that a large hall on a slow network does not delay the figures.
 * @param {import('./types.js').EventPulse} date
 */
async function fetchHall(date) {
  isFetchingHall = true;
  const hall = await sale.pollHall(date).catch(() => undefined); // the next poll tries again
  isFetchingHall = false;
  if (!hall || view?.date?.event !== date.event || view.seats === hall.seats) return;
  Object.assign(view, hall);
  draw();
}

/**
 * Says why a poll has failed, and reports whether another one may succeed.
 * @param {unknown} problem
 */
function explain(problem) {
  if (!isRefusal(problem)) {
    if (!view) showInstead('No node answers', 'This page keeps trying. The sale may well be going on.');
    return true;
  }
  view = undefined;
  dialog.close();
  if (problem.code === 'key_expired') askForLink('This link has ended');
  else if (problem.message.includes('issued by another cluster')) askForLink('This link is from another cluster');
  else if (problem.status === 401) askForLink('This link does not work');
  else if (problem.status === 403) askForLink('This link is not for this sale');
  else showInstead('The desk cannot show this sale', problem.message);
  return problem.status !== 401 && problem.status !== 403;
}

async function follow() {
  for (;;) {
    const next = new Promise(wake => {
      pollNow = () => wake(undefined);
      setTimeout(wake, pollMillis);
    });
    if (!document.hidden && !await poll()) return;
    await next;
  }
}

function noticeSilence() {
  if (!view || document.hidden || Date.now() - heardMillis < silenceMillis) return;
  view.isLocked = true;
  draw();
}

/** @param {MouseEvent} event */
function click({ target }) {
  const button = /** @type {Element} */ (target).closest('button');
  if (!button || !view) return;
  const { ask, of = '', date } = button.dataset;
  if (button.id === 'older') toggleOlderMarks();
  else frozen = button.id === 'freeze' && !frozen ? { ...view } : undefined;
  if (ask && view.date) dialog.open(questions[ask](view, view.date, of), view.date.event, button);
  if (date) {
    sale.chosen = date;
    pollNow();
  }
  draw();
}

byId('sale').addEventListener('click', click);
byId('details').addEventListener('toggle', draw);
addEventListener('resize', draw);
addEventListener('hashchange', () => tokenInAddress() && location.reload()); // a new link was pasted into this tab
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', draw);
document.addEventListener('visibilitychange', () => pollNow());
setInterval(noticeSilence, pollMillis);
if (nodes.token) follow();
else askForLink('This page needs its link');
