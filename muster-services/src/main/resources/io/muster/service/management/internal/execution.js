// The page of one execution, at #/workflows/TYPE/KEY.
import { actions } from './changes.js';
import { badge, banner, button, call, element, fact, isJob, refresh, send, show, time } from './common.js';
import { openDialog, pageOf } from './send.js';

const KINDS = { TIMER: 'sleep', SIGNAL: 'wait for', CHILD: 'child', ANY: 'first of', CANCEL: 'cancellation' };
const TONES = { OK: 'good', FAILED: 'bad', TIMED_OUT: 'bad', PENDING: 'warn', RETRYING: 'warn' };
const STEPS = 200;
const LISTED = 20;
const isOpen = run => ['RUNNING', 'WAITING', 'PARKED'].includes(run.state);
const hasFailed = run => ['FAILED', 'PARKED'].includes(run.state);
/** The node names the actions that can have an effect on a workflow. Those of a job follow from its state. */
const offers = (run, action) => run.actions?.includes(action) ?? { retry: hasFailed(run), cancel: isOpen(run), delete: !isOpen(run) }[action];
const present = value => value !== null && value !== undefined;
const some = (...children) => children.filter(Boolean);
let page = { hash: null };

/** Returns a line for each recorded step that a retry runs again. */
export async function stepsOfRetry({ runId, ...parameters }) {
  const steps = await call('workflows/retry-preview', parameters);
  const lines = steps.slice(0, LISTED).map(step => `${step.name}, step ${step.slot}`
    + `${step.key === parameters.key ? '' : ' of the child ' + step.type}: ${step.newKey ? 'new' : 'same'} key`);
  return steps.length > LISTED ? [...lines, `and ${steps.length - LISTED} more`] : lines;
}

/** Names the run that the page shows, so that an action cannot reach a later one with its key. */
const runOf = ({ type, key, runId }) => ({ type, key, ...runId && { runId } });

function retry(label, parameters, warning = '') {
  return [label, 'workflows/retry', parameters, async () => {
    const lines = await stepsOfRetry(parameters);
    return `Retry ${parameters.key}? ${warning}`
      + (lines.length ? `These steps run again, and then those that have not run:\n\n${lines.join('\n')}` : 'No recorded step runs again.');
  }];
}

/** The actions that the list of executions offers too. */
export function repairs(run) {
  const { type, key } = run;
  if (isJob(type)) {
    return [
      offers(run, 'retry') && ['Retry', 'workflows/retry', runOf(run)],
      offers(run, 'cancel') && ['Cancel', 'workflows/cancel', runOf(run), `Cancel ${key}? A running attempt may have had its effect.`],
    ];
  }
  return [
    offers(run, 'retry') && retry('Retry', runOf(run)),
    offers(run, 'resume') && ['Resume', 'workflows/resume', runOf(run)],
    offers(run, 'cancel') && ['Cancel', 'workflows/cancel', runOf(run),
      run.cancelRequested && run.state !== 'PARKED' ? `Cancel ${key} again, and end its cleanup?` : `Cancel ${key} and run its compensations?`],
    offers(run, 'terminate') && ['Terminate', 'workflows/terminate', runOf(run), `End ${key} without running its compensations?`],
  ];
}

export const deletion = run => offers(run, 'delete')
  && ['Delete', 'workflows/delete', runOf(run), `Delete ${run.key} and its history permanently, so that its key is free?`];

async function download({ type, key }) {
  try {
    const href = URL.createObjectURL(await (await send('workflows/export', { type, key }, 'POST')).blob());
    Object.assign(element('a', ''), { href, download: `${type}-${key}.history` }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
    banner('notice', 'Export: done. The file holds all values unmasked.');
  } catch (error) {
    banner('notice', 'Export: ' + error.message);
  }
}

function buttons(run) {
  const { type, key } = run;
  if (isJob(type)) return actions(...repairs(run), deletion(run));
  return actions(
    ...repairs(run),
    isOpen(run) && button('Signal…', '', () => openDialog('signal', run)),
    isOpen(run) && button('Request…', '', () => openDialog('request', run)),
    offers(run, 'restart') && ['Restart', 'workflows/restart', runOf(run), `Run all steps of ${key} again?`],
    deletion(run),
    offers(run, 'export') && button('Export', '', () => download(run)));
}

function duration(millis) {
  const [unit, size] = [['d', 864e5], ['h', 36e5], ['min', 6e4], ['s', 1e3]].find(each => millis >= each[1]) ?? ['ms', 1];
  return `${+(millis / size).toFixed(1)} ${unit}`;
}

/** Text that unfolds, and stays so through refreshes. */
function fold(id, label, summary, text, open = false) {
  const made = element('details', '', element('summary', '', label, element('code', '', summary.slice(0, 200))), element('pre', '', text));
  made.open = page.unfolded.get(id) ?? open;
  made.ontoggle = () => page.unfolded.set(id, made.open);
  return made;
}

function value(id, label, json, open) {
  return present(json) && fold(`${id} ${label}`, label, JSON.stringify(json), JSON.stringify(json, null, 2), open);
}

const trace = (id, text) => text && fold(id, 'Stack trace', '', text);

function attempt(id, failure) {
  return element('div', 'attempt', ...some(
    element('div', 'muted', failure.attempt ? `Attempt ${failure.attempt} failed at ` : 'Failed at ', time(failure.time), failure.node && ` on ${failure.node}`),
    element('div', '', failure.rootCause),
    trace(`${id} ${failure.attempt}`, failure.stackTrace)));
}

/** A bar on the time axis of the step's round. A step that has not ended reaches the end of the axis. */
function bar(step, { from, to }) {
  const share = at => (at - from) / Math.max(1, to - from) * 98;
  const left = share(Date.parse(step.started));
  const made = element('div', TONES[step.outcome] ?? 'muted');
  made.style.marginLeft = left + '%';
  made.style.width = (TONES[step.outcome] === 'warn' ? 100 : share(Date.parse(step.started) + step.durationMillis)) - left + '%';
  return element('div', 'track', made);
}

function row(run, step, axis) {
  const id = `${step.round} ${step.slot}`;
  const name = step.kind === 'CHILD' && step.key
    ? Object.assign(element('a', 'link', step.name), { href: pageOf({ type: step.name, key: step.key }) }) : step.name;
  const from = { ...runOf(run), slot: step.slot };
  // Only an engine that can export a history can also retry from a step.
  const again = offers(run, 'retry') && offers(run, 'export') && !isJob(run.type) && !step.replaced && !step.compensation ? [retry('Retry from here', from),
    step.key && step.outcome !== 'OK' && retry('Do anew', { ...from, anew: true }, 'A step whose answer was lost has its effect twice. ')] : [];
  return element('div', step.replaced ? 'step replaced' : 'step',
    element('div', 'head', ...some(
      element('span', 'slot', step.slot), element('b', '', KINDS[step.kind] ? KINDS[step.kind] + ' ' : '', name), badge(step.outcome),
      step.compensation && element('span', 'badge accent', 'compensation'), step.replaced && badge('replaced'),
      step.attempts > 1 && element('span', 'muted', step.attempts + ' attempts'))),
    element('div', 'when', bar(step, axis), time(step.started),
      some(step.outcome !== 'PENDING' && duration(step.durationMillis), step.node).map(part => ' · ' + part).join(''), actions(...again)),
    element('div', 'body', ...some(
      value(id, step.kind === 'CHILD' ? 'Input' : 'Arguments', step.arguments),
      value(id, step.kind === 'SIGNAL' ? 'Value' : 'Result', step.result),
      value(id, 'Answer', step.answer),
      value(id, 'Checkpoint', step.checkpoint),
      step.failure && !step.failures.length && element('div', 'attempt', step.failure),
      ...step.failures.map(failure => attempt(id, failure)))));
}

function timeline(run, history) {
  if (!history.length) return [element('p', 'muted', run.steps > 0 && !isOpen(run) ? 'A full shard has evicted the steps.' : 'No steps are recorded.')];
  const steps = history.toSorted((a, b) => a.round - b.round || a.slot - b.slot).slice(-page.steps);
  const rounds = [...new Set(steps.map(step => step.round))];
  const earlier = button('Show earlier steps', '', () => { page.steps += STEPS; refresh(); });
  return [...some(steps.length < history.length && earlier), ...rounds.flatMap(round => {
    const own = steps.filter(step => step.round === round);
    const axis = {
      from: Math.min(...own.map(step => Date.parse(step.started))),
      to: Math.max(...own.map(step => Date.parse(step.started) + step.durationMillis)),
    };
    return some(run.retries > 0 && element('h3', 'round', round ? `After retry or restart ${round}` : 'First run'), ...own.map(step => row(run, step, axis)));
  })];
}

/** Searches for the parent of a child, a part with each refresh. */
async function findParent({ type, key, child }) {
  const mine = page;
  if (!child || mine.parent !== undefined) return;
  const { executions: [found], cursor } = await call('workflows/parent', { type, key, after: mine.parentCursor ?? '' });
  Object.assign(mine, { parentCursor: cursor, parent: found ?? (cursor ? undefined : null) });
  if (cursor) refresh();
}

function parentLink() {
  const { parent } = page;
  if (!parent) return parent === null ? 'not found' : 'searching…';
  return Object.assign(element('a', 'link', `${parent.type} · ${parent.key}`), { href: pageOf(parent) });
}

function summary(run, history) {
  const failed = hasFailed(run) && history.findLast(step => !step.replaced && step.outcome === 'FAILED' && run.failure.includes(step.name));
  const root = failed?.failures?.at(-1)?.rootCause;
  return some(
    element('div', 'facts', ...some(
      fact('State', badge(run.state)), run.cancelRequested && isOpen(run) && fact('Cancellation', 'requested'),
      run.child && fact('Parent', parentLink()),
      ...Object.entries(run.attributes).map(([name, text]) => fact(name, text)),
      run.status && fact('Status', run.status), run.waitingFor && fact(isOpen(run) ? 'Waiting for' : 'Unread', run.waitingFor),
      fact('Started', time(run.started)), fact(isOpen(run) ? 'Updated' : 'Ended', time(run.updated)),
      run.deadline && fact('Deadline', time(run.deadline)), run.retries > 0 && fact('Retries', run.retries),
      fact('Version', run.version), fact('Run id', run.runId))),
    run.failure && element('div', 'cause', ...some(
      element('small', '', 'Failure'), run.failure,
      root && element('small', '', 'Root cause'), root, trace('execution', run.stackTrace))));
}

function values(run) {
  if (!run.valuesShown) return [element('p', 'muted', 'Only administrators see values and stack traces.')];
  const all = some(
    value('', isJob(run.type) ? 'Argument' : 'Input', run.input, true), value('', 'Result', run.result, true),
    ...Object.entries(run.published).map(([name, json]) => value('', 'Published ' + name, json, true)),
    ...run.unreadSignals.map((signal, i) => value(i, `Unread ${signal.request ? 'request' : 'signal'} ${signal.name}`, signal.value)));
  return all.length ? all : [element('p', 'muted', 'No values are kept.')];
}

function target(hash) {
  const [, type, key] = hash.match(/^#\/workflows\/([^/]+)\/(.+)$/);
  const decode = text => { try { return decodeURIComponent(text); } catch { return text; } };
  return { type: decode(type), key: decode(key) };
}

function blank({ type, key }, text) {
  show('execution-title', element('span', '', `${type} · ${key}`));
  show('execution-info', element('p', 'muted', text));
  ['history', 'execution-values'].forEach(id => show(id));
}

export async function execution() {
  const wanted = target(location.hash);
  if (page.hash !== location.hash) {
    page = { hash: location.hash, unfolded: new Map(), steps: STEPS };
    blank(wanted, 'Loading…');
  }
  try {
    const [run, history] = await Promise.all([call('workflows/execution', wanted), call('workflows/history', wanted)]);
    await findParent(run);
    show('execution-title', element('span', '', `${run.type} · ${run.key}`), buttons(run));
    show('execution-info', ...summary(run, history));
    show('history', ...timeline(run, history));
    show('execution-values', ...values(run));
  } catch (error) {
    if (error.status !== 404) throw error;
    blank(wanted, 'There is no such execution. It was never started, was deleted, or its retention has ended.');
  }
}
