// Dims the data of a view, and gives its age, from a failed or unanswered refresh until the next successful one.
import { badge, banner, byId, show } from './common.js';

/** With the pause of a second between refreshes, the page notices a frozen node within five seconds. */
const PATIENCE = 3000;
const OLD = 5000;

const drawnAt = new Map();
let view = null;
let waitingSince = null;
let failure = null;

function age(since) {
  const seconds = Math.round((Date.now() - since) / 1000);
  return seconds < 120 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`;
}

function mark() {
  const silent = waitingSince !== null && Date.now() - waitingSince > PATIENCE;
  const reason = view && (failure ?? (silent ? 'This node is slow to answer.' : null));
  const drawn = drawnAt.get(view);
  document.body.classList.toggle('stale', !!reason || Date.now() - drawn > OLD);
  // Data that loads on request is older than the last refresh.
  const since = drawn && Math.min(drawn, ...[...byId(view).querySelectorAll('[data-read]')]
    .filter(stamp => stamp.checkVisibility()).map(stamp => Number(stamp.dataset.read)));
  banner('age', reason ? `${since ? `This data is ${age(since)} old.` : 'There is no data yet.'} ${reason}` : '');
  if (view && silent) show('health', badge('no answer'));
}

/** Names the view on the screen, or null for the sign-in. */
export function watch(id) {
  if (id !== view) failure = null;
  view = id;
  mark();
}

/** Runs a refresh, which returns the id of the view that it has drawn, and records its outcome. */
export async function tracked(draw) {
  waitingSince = Date.now();
  try {
    const id = await draw();
    if (id) drawnAt.set(id, Date.now());
    failure = null;
  } catch (error) {
    failure = error.message + (error.status ? '' : ' Try another node.');
    if (!error.status) show('health', badge('unreachable'));
  }
  waitingSince = null;
  mark();
}

setInterval(mark, 250);
