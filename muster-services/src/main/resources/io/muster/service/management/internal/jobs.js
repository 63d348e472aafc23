// The jobs: their kinds, and a list with a search.
import { closePreview, preview } from './bulk.js';
import { actions, change } from './changes.js';
import { PAGE, badge, banner, button, byId, call, element, isJob, pager, refresh, show, state, table, time } from './common.js';
import { deletion, repairs } from './execution.js';
import { Filter, offer } from './filter.js';
import { QUEUE_FIELDS, ask, inputBody } from './form.js';
import { Selection, offerCauses } from './selection.js';
import { pageOf } from './send.js';
import { showMatching } from './workflows.js';

const nameOf = type => type.replace(/^job:/, '');
const selection = new Selection(job => `${job.type}/${job.key}`, job => [...repairs(job), deletion(job)]);
const filter = new Filter('job', 'jobs', closePreview);
let search = { id: null };

/** Opens the list of jobs or that of workflows, whichever has a type. The filter is that of showMatching. */
export function showExecutions(wanted, listOf = wanted.type) {
  if (!isJob(listOf)) return showMatching(wanted);
  filter.set(wanted);
  location.hash = '#/jobs';
}

function enqueue({ type, argument }) {
  ask('Enqueue ' + type, 'Enqueue', [
    { name: 'input', label: `Argument as JSON (${argument})`, json: true },
    { name: 'key', label: 'Key', hint: 'a new one' },
    ...QUEUE_FIELDS,
    { name: 'delay', label: 'Delay', hint: '10m' },
    { name: 'startAt', label: 'Or at', hint: '2026-01-31T12:00:00Z' },
  ], async ({ input, ...given }) => {
    const outcome = await change({ label: 'Enqueue', path: 'jobs/enqueue', parameters: { ...given, type }, body: inputBody(input), keyName: 'key' });
    return { ...outcome, next: () => { if (outcome.kind === 'done') location.hash = pageOf(outcome.answer); } };
  });
}

/** Returns the filter of an action on all matches, or null. It has no texts, and without a kind it would reach workflows too. */
function bulkFilter() {
  const { text, key, ...rest } = filter.read();
  return rest.type && !text && !key ? rest : null;
}

function previewMatching(action) {
  if (bulkFilter()) preview('job-bulk', action, bulkFilter());
  else banner('notice', `"${action} matching" needs a kind, and takes no text. Select the rows instead.`);
}

/**
 * Returns the page to show. A node examines only some jobs for each request, so one pass may take several refreshes.
 * Its result stays while the next pass runs, and a pause of ten times its cost limits the load on the node.
 * A change from this page ends the pause.
 */
async function find() {
  const parameters = { ...filter.read(), after: state.after.jobs ?? '' };
  const id = JSON.stringify(parameters);
  if (search.id !== id) search = { id, pass: null, shown: null, due: 0 };
  const mine = search;
  if (mine.pass || performance.now() >= mine.due || mine.shown.changes !== state.changes) {
    const pass = mine.pass ??= { jobs: [], cursor: parameters.after, millis: 0, changes: state.changes };
    const began = performance.now();
    const part = await call('jobs/search', { ...parameters, after: pass.cursor, limit: PAGE - pass.jobs.length });
    Object.assign(pass, { jobs: [...pass.jobs, ...part.jobs], cursor: part.cursor, millis: pass.millis + performance.now() - began });
    if (pass.cursor && pass.jobs.length < PAGE) {
      if (!mine.shown) refresh();
    } else {
      Object.assign(mine, { pass: null, shown: pass, due: performance.now() + 10 * pass.millis });
    }
  }
  return mine.shown ?? { jobs: mine.pass.jobs, searching: true };
}

function showRows({ jobs: rows, cursor, searching }) {
  const boxes = selection.column(rows);
  show('job-selection', selection.bar());
  const detail = job => [job.waitingFor, job.failure.replace(/^(attempt \d+ at )?activity '[^']*'( failed in attempt \d+)?: /, '')].filter(Boolean).join(' · ');
  show('job-rows', table(rows, searching ? '' : 'No job matches.', {
    ...boxes,
    Job: job => element('div', 'call',
      Object.assign(element('a', 'link', element('code', '', job.call)), { href: pageOf(job) }), element('div', 'muted example', job.key)),
    State: job => badge(job.state === 'WAITING' && job.attempts ? 'retrying' : job.state),
    Attempts: job => job.attempts,
    'Next try': job => time(job.nextTry),
    Enqueued: job => time(job.enqueued),
    Detail: job => Object.assign(element('div', 'example', detail(job)), { title: detail(job) }),
    '': job => actions(...repairs(job)),
  }), searching ? element('p', 'muted', 'Searching older jobs…') : pager('jobs', cursor));
}

const count = (type, number, wanted, tone) => number
  ? button(number.toLocaleString(), 'link ' + tone, () => showExecutions({ type, state: wanted })) : '0';

function showKinds([kinds, missing, problems]) {
  byId('missing-jobs').hidden = !missing.length;
  show('missing-list', ...missing.map(({ message }) => element('p', 'cause', message)));
  show('job-list', table(kinds, 'There are no jobs.', {
    Name: ({ type }) => button(nameOf(type), 'link', () => showExecutions({ type })),
    Argument: job => job.argument || badge('no code'),
    Open: job => job.open.toLocaleString(),
    Completed: job => count(job.type, job.completed, 'COMPLETED', 'good'),
    Failed: job => count(job.type, job.failed, 'FAILED', 'bad'),
    '': job => actions(job.argument && button('Enqueue…', '', () => enqueue(job))),
  }));
  offer('job-type', kinds.map(kind => kind.type), nameOf);
  offerCauses('job-cause', problems.filter(({ kind, subject }) => ['failed-work', 'parked-work'].includes(kind)
    && isJob(subject) && [subject, ''].includes(filter.read().type)));
}

export async function jobs() {
  byId('job-text-label').hidden = !state.node.admin;
  if (!state.node.admin) byId('job-text').value = '';
  show('job-bulk-actions', actions(...['Retry', 'Cancel'].map(action => bulkFilter() && button(action + ' matching…', '', () => previewMatching(action)))));
  await Promise.all([
    Promise.all([call('jobs'), call('jobs/missing'), call('problems')]).then(showKinds),
    find().then(showRows, error => { if (error.status === 400) show('job-rows'); throw error; })]);
}
