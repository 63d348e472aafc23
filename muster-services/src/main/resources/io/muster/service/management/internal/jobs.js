// The kinds of jobs. A single job is an execution, so the view of the workflows shows it.
import { actions, badge, button, byId, call, element, show, table } from './common.js';
import { QUEUE_FIELDS, ask, inputBody } from './form.js';
import { pageOf } from './send.js';
import { showMatching } from './workflows.js';

function enqueue({ type, argument }) {
  // A second press after a timeout then enqueues nothing twice.
  const key = 'dashboard-' + crypto.getRandomValues(new Uint32Array(3)).join('-');
  ask('Enqueue ' + type, 'Enqueue', [
    { name: 'input', label: `Argument as JSON (${argument})`, json: true },
    { name: 'key', label: 'Key', hint: 'a new one' },
    ...QUEUE_FIELDS,
    { name: 'delay', label: 'Delay', hint: '10m' },
    { name: 'startAt', label: 'Or at', hint: '2026-01-31T12:00:00Z' },
  ], async ({ input, ...given }) => {
    location.hash = pageOf(await call('jobs/enqueue', { ...given, type, key: given.key || key }, 'POST', inputBody(input)));
  });
}

const count = (type, number, state, tone) => number
  ? button(number.toLocaleString(), 'link ' + tone, () => showMatching({ type, state })) : '0';

export async function jobs() {
  const [kinds, missing] = await Promise.all([call('jobs'), call('jobs/missing')]);
  byId('missing-jobs').hidden = !missing.length;
  show('missing-list', ...missing.map(({ message }) => element('p', 'cause', message)));
  show('job-list', table(kinds, 'There are no jobs.', {
    Job: ({ type }) => button(type, 'link', () => showMatching({ type })),
    Argument: job => job.argument || badge('no code'),
    Open: job => job.open.toLocaleString(),
    Completed: job => count(job.type, job.completed, 'COMPLETED', 'good'),
    Failed: job => count(job.type, job.failed, 'FAILED', 'bad'),
    '': job => actions(job.argument && button('Enqueue…', '', () => enqueue(job))),
  }));
}
