// Sends all changes. Each ends as done, as nothing to do, as refused, or as unknown. A change is stored in the tab from
// before it is sent until its outcome is known, so that neither a closed dialog nor a reload loses its key.
import { banner, button, byId, call, element, may, refresh, show, state, time } from './common.js';

const STORE = 'muster-changes';
const KEPT_MAX = 20;
const REQUEST_REFUSED = 'MUSTER-0964';

const done = (reason = '') => ({ kind: 'done', reason });
const nothing = (reason = '') => ({ kind: 'nothing', reason });
const refused = reason => ({ kind: 'refused', reason });

/** The outcomes of the routes whose answers say more than `changed`. A repeat may find the effect of its first request. */
const VERDICTS = {
  'beans/call': ({ failed, failures, result }) =>
    failed ? refused(failures[0]) : done(result === null ? '' : `It returned ${JSON.stringify(result)}`),
  'collections/put': (answer, { ifAbsent }) => answer.done ? done() : nothing(ifAbsent ? 'The key exists.' : 'The entry has expired.'),
  'collections/remove': answer => answer.done ? done() : nothing('The key was absent.'),
  'jobs/enqueue': ({ created }, _, repeated) => created || repeated ? done() : nothing('A job with this key exists already.'),
  'workflows/start': ({ created }, { signal }, repeated) =>
    created || signal || repeated ? done() : nothing('An execution with this key and input exists already.'),
  'workflows/request': ({ answer }) => done('Answer: ' + JSON.stringify(answer, null, 2)),
  'workflows/apply': ({ changed, refused: refusals }) => done(`${changed} changed, ${refusals} refused.`),
};
const WORDS = { done: 'done', nothing: 'nothing to do', refused: 'refused', unknown: 'outcome unknown' };

/** The promised outcomes of the requests that this page is waiting for, by id. */
const running = new Map();

// randomUUID needs HTTPS.
const randomId = () => 'dashboard-' + crypto.getRandomValues(new Uint32Array(4)).join('-');
const kept = () => JSON.parse(sessionStorage.getItem(STORE) ?? '[]');
const idOf = ({ path, parameters, body }) => JSON.stringify([path, parameters, body]);
const isRepeatable = ({ keyName, at }) => !!keyName && Date.now() - at < state.node.keyWindowMillis;

/** Replaces the stored change with an id, or removes it. */
function keep(id, ...replacement) {
  sessionStorage.setItem(STORE, JSON.stringify([...kept().filter(each => idOf(each) !== id), ...replacement]));
}

export const hasUnknown = () => kept().length > 0;
export const describe = (label, { kind, reason }) => `${label}: ${WORDS[kind]}${reason ? '. ' + reason : ''}`;

async function transmit(sent, repeated) {
  const { path, parameters, body, keyName, key } = sent;
  try {
    // The browser sends a request again by itself if its connection ends before the answer.
    const once = { 'Muster-Change-Id': randomId() };
    const answer = await call(path, { ...parameters, ...(keyName && { [keyName]: key }) }, 'POST', body, undefined, once);
    const verdict = VERDICTS[path]?.(answer, parameters, repeated) ?? (answer.changed === false ? nothing() : done());
    return { ...verdict, answer, reason: (repeated ? 'It was sent again with its first key, and counts once. ' : '') + verdict.reason };
  } catch (error) {
    // That a repeat has had no effect says nothing about the first request.
    const known = error.outcome === 'DEFINITE' && (!repeated || error.code === REQUEST_REFUSED);
    return { kind: known ? 'refused' : 'unknown', reason: error.message, error };
  }
}

/**
 * Sends { label, path, parameters, body, keyName }, and returns { kind, reason, answer, error }. `keyName` names the
 * parameter that makes a repeat harmless. A request that equals one with an unknown outcome gets the key of that one.
 */
export function change(request) {
  const id = idOf(request);
  if (running.has(id)) return running.get(id);
  const earlier = kept().find(each => idOf(each) === id && isRepeatable(each));
  const key = request.parameters[request.keyName] || randomId();
  const sent = earlier ?? { ...request, key, at: Date.now(), reason: 'The page was left before the answer came.' };
  try {
    if (!earlier && kept().length >= KEPT_MAX) throw new Error(`${KEPT_MAX} changes have an unknown outcome. Dismiss some first.`);
    keep(id, sent);
  } catch (error) {
    return Promise.resolve(refused(error.message));
  }
  running.set(id, transmit(sent, !!earlier).then(outcome => {
    running.delete(id);
    state.changes++;
    keep(id);
    if (outcome.kind === 'unknown') keep(id, { ...sent, reason: outcome.reason.slice(0, 1000) });
    showUnknown();
    return outcome;
  }));
  return running.get(id);
}

/** Like change, for one of many. It waits while the node limits the rate of changes, and returns null once stopped. */
export async function changeInTurn(request, stopped) {
  while (!stopped()) {
    const outcome = await change(request);
    if (outcome.error?.status !== 429) return outcome;
    await new Promise(resume => setTimeout(resume, 1000));
  }
  return null;
}

async function perform(request) {
  banner('notice', `${request.label}: waiting for the answer…`);
  banner('notice', describe(request.label, await change(request)));
  refresh();
}

/** Lists the changes whose outcome is unknown. */
export function showUnknown() {
  const open = kept().filter(each => may(each.path) && !running.has(idOf(each)));
  byId('unknown').hidden = !open.length;
  show('unknown', ...open.map(sent => {
    const { label, subject, parameters, keyName, key, at, reason } = sent;
    const own = made => Object.assign(made, { value: key });
    return element('div', '',
      element('b', '', `${label}: outcome unknown`), ' · ', time(at), ' · ',
      element('code', '', subject ?? Object.values(parameters).filter(value => String(value)).join(' ')),
      element('div', 'muted', `${reason} ` + (isRepeatable(sent)
        ? `If you send it again, it counts once: its key is ${key}. To make a second call, dismiss this one.`
        : `${keyName ? 'Its key has expired. ' : ''}Check its effect before you repeat it.`)),
      element('p', 'buttons',
        own(button('Dismiss', '', () => { keep(idOf(sent)); showUnknown(); })),
        isRepeatable(sent) ? own(button('Send again', 'primary', () => perform(sent))) : ''));
  }));
}

/**
 * Returns the buttons that the caller may use. Each is [label, route, parameters, question], or a button for an
 * administrator; falsy ones are left out. A question is a text, or a function that fetches one.
 */
export function actions(...list) {
  const offered = list.filter(each => Array.isArray(each) ? may(each[1]) : each && state.node.admin);
  return element('span', 'actions', ...offered.map(each => Array.isArray(each) ? action(...each) : each));
}

function action(label, path, parameters, question) {
  return Object.assign(button(label, '', async () => {
    try {
      if (question && !confirm(typeof question === 'function' ? await question() : question)) return;
    } catch (error) {
      return banner('notice', describe(label, refused(error.message)));
    }
    await perform({ label, path, parameters });
  }), { value: JSON.stringify(parameters) });
}

// The second click of a double click, or a held key, would reach the same button again, or the row that has moved there.
for (const [type, repeats] of [['click', event => event.detail > 1], ['keydown', event => event.repeat && event.key === 'Enter']]) {
  addEventListener(type, event => {
    if (!repeats(event) || !event.target.closest(type === 'click' ? 'button' : 'button, input')) return;
    event.preventDefault();
    event.stopPropagation();
  }, true);
}
