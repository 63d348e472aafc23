// The queues, with their load and their limits.
import { actions, change } from './changes.js';
import { badge, banner, button, call, element, show, table } from './common.js';
import { ask, changes } from './form.js';

function age(seconds) {
  const [size, unit] = [[86400, 'd'], [3600, 'h'], [60, 'min']].find(([each]) => seconds >= 2 * each) ?? [1, 's'];
  return `${Math.floor(seconds / size)} ${unit}`;
}

const limit = (concurrency, rate) => [concurrency && `${concurrency} at a time`, rate].filter(Boolean).join(', ') || null;

const limitFields = queue => [
  { name: 'concurrency', label: 'Concurrency', value: queue.concurrency || '', hint: 'no limit', cleared: 0 },
  { name: 'rate', label: 'Rate, such as 100/s', value: queue.rate, hint: 'no limit', cleared: 'none' },
  { name: 'keyConcurrency', label: 'Concurrency for each key', value: queue.keyConcurrency || '', hint: 'no limit', cleared: 0 },
  { name: 'keyRate', label: 'Rate for each key', value: queue.keyRate, hint: 'no limit', cleared: 'none' },
  { name: 'capacity', label: 'Capacity', value: queue.capacity },
];

async function changeLimits(name) {
  const queue = await call('queues/status', { name }).catch(error => banner('notice', error.message));
  if (!queue) return;
  const fields = limitFields(queue);
  ask('Limits of ' + name, 'Save', fields,
    values => change({ label: 'Limits', path: 'queues/limits', parameters: { name, create: !queue.declared, ...changes(fields, values) } }));
}

export async function queues() {
  show('queue-list', table(await call('queues'), 'There are no queues.', {
    Name: queue => queue.name,
    State: queue => badge(!queue.declared ? 'undeclared' : queue.paused ? 'paused' : 'active'),
    Waiting: queue => queue.waiting.toLocaleString(),
    Running: queue => queue.running.toLocaleString(),
    'Longest wait': queue => queue.waiting ? age(queue.oldestAgeSeconds) : null,
    Limit: queue => limit(queue.concurrency, queue.rate),
    'For each key': queue => limit(queue.keyConcurrency, queue.keyRate),
    Capacity: queue => queue.declared ? queue.capacity.toLocaleString() : null,
    'Set by': queue => queue.declared ? element('span', queue.overridden ? 'accent' : 'muted', queue.overridden ? 'operator' : 'configuration') : null,
    '': ({ name, declared, configured, paused, overridden, waiting, running }) => actions(
      declared && (paused ? ['Resume', 'queues/resume', { name }] : ['Pause', 'queues/pause', { name }]),
      button('Limits…', '', () => changeLimits(name)),
      overridden && ['Reset', 'queues/reset', { name }, `Return to the configured limits of ${name}?`],
      !configured && waiting + running === 0 && ['Delete', 'queues/delete', { name }, `Delete the queue ${name}?`]),
  }));
}
