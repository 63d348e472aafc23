// The stored schedules: their list, and the details of one.
import { actions, change } from './changes.js';
import { PAGE, badge, banner, button, byId, call, element, fact, link, pager, refresh, show, state, table, time } from './common.js';
import { Filter } from './filter.js';
import { QUEUE_FIELDS, ask, changes, inputBody } from './form.js';
import { showExecutions } from './jobs.js';
import { pageOf } from './send.js';

const INSTANT = '2026-01-31T12:00:00Z';
const filter = new Filter('stored', 'stored');
let selected = null;

/** Turns an ISO duration, such as PT1H30M, into one that the API reads, such as 90m. */
function length(iso) {
  const [hours, minutes, seconds] = ['H', 'M', 'S'].map(unit => Number(iso.match(`([\\d.]+)${unit}`)?.[1] ?? 0));
  const millis = Math.round(((hours * 60 + minutes) * 60 + seconds) * 1000);
  const [size, unit] = [[864e5, 'd'], [36e5, 'h'], [6e4, 'm'], [1e3, 's'], [1, 'ms']].find(([each]) => millis % each === 0);
  return millis / size + unit;
}

const times = ({ cron, zone, period }) => cron ? `${cron} ${zone}` : 'every ' + length(period);

const timeFields = (old = {}) => [
  { name: 'cron', label: 'Cron expression', value: old.cron, hint: '0 6 * * *' },
  { name: 'every', label: 'Or every', value: old.period && !old.cron ? length(old.period) : '', hint: '2h' },
  { name: 'zone', label: 'Zone', value: old.zone, hint: 'UTC', cleared: 'UTC' },
  { name: 'overlap', label: 'On overlap', value: old.overlap, options: ['SKIP', 'QUEUE', 'ALLOW'] },
  { name: 'start', label: 'Start', value: old.start ?? '', hint: INSTANT, cleared: 'none' },
  { name: 'end', label: 'End', value: old.end ?? '', hint: INSTANT, cleared: 'none' },
  { name: 'catchUp', label: 'Skip if later than', value: old.catchUp && length(old.catchUp), hint: '31d', cleared: '31d' },
];

async function put() {
  const types = await call('workflows/types').catch(error => banner('notice', error.message));
  if (!types) return;
  ask('Create or replace a stored schedule', 'Store', [
    { name: 'name', label: 'Name' },
    { name: 'type', label: 'Job or workflow', options: types.map(each => each.type) },
    { name: 'input', label: 'Argument as JSON', json: true },
    ...timeFields(), ...QUEUE_FIELDS,
  ], async ({ input, ...given }) => {
    const outcome = await change({ label: 'Store', path: 'stored-schedules/put', parameters: given, body: inputBody(input) });
    return { ...outcome, next: () => { if (outcome.kind === 'done') selected = given.name; } };
  });
}

function reschedule({ name, schedule }) {
  const fields = timeFields(schedule);
  ask('Times of ' + name, 'Reschedule', fields,
    values => change({ label: 'Reschedule', path: 'stored-schedules/reschedule', parameters: { name, ...changes(fields, values) } }));
}

function backfill(name) {
  ask('Start the past occurrences of ' + name, 'Backfill', [
    { name: 'from', label: 'From', hint: INSTANT },
    { name: 'to', label: 'To', value: new Date().toISOString() },
  ], values => change({ label: 'Backfill', path: 'stored-schedules/backfill', parameters: { name, ...values } }));
}

const stateOf = status => badge(status.paused ? 'paused' : status.backfillUntil ? 'backfilling' : status.next ? 'active' : 'ended');
const executionsOf = ({ name, target }) => Object.assign(
  button('Executions', 'link', () => showExecutions({ attribute: 'schedule=' + name }, target)), { value: target });

async function details() {
  const status = selected && await call('stored-schedules/status', { name: selected }).catch(error => {
    if (error.status !== 404) throw error;
    selected = null;
  });
  byId('stored').hidden = !status;
  if (!status) return;
  const { name, schedule, target, running, backfillUntil } = status;
  // The key makes new buttons for another schedule or other times, because show() keeps equal ones.
  const controls = actions(
    button('Reschedule…', '', () => reschedule(status)),
    backfillUntil ? ['Cancel backfill', 'stored-schedules/cancel-backfill', { name }] : button('Backfill…', '', () => backfill(name)),
    ['Delete', 'stored-schedules/delete', { name }, `Delete the schedule ${name}? Its executions continue.`]);
  controls.dataset.key = JSON.stringify([name, schedule]);
  show('stored-title', element('span', '', name), controls);
  show('stored-facts', ...Object.entries({
    Starts: target, Times: times(schedule), From: time(schedule.start), Until: time(schedule.end),
    'On overlap': schedule.overlap.toLowerCase(), 'Skips if later than': length(schedule.catchUp),
    Last: time(status.last), Started: status.started, Skipped: status.skipped, 'Backfill until': time(backfillUntil),
    Running: running && Object.assign(element('a', 'link', running), { href: pageOf({ type: target, key: running }) }),
  }).map(([label, value]) => fact(label, value)));
}

export async function storedSchedules() {
  show('stored-put', actions(button('Create…', '', put)));
  const [page] = await Promise.all([
    call('stored-schedules', { ...filter.read(), after: state.after.stored ?? '', limit: PAGE }), details()]);
  show('stored-list', table(page, 'No stored schedule matches.', {
    Name: ({ name }) => link(name, () => { selected = name; refresh().then(() => byId('stored').scrollIntoView({ block: 'nearest' })); }),
    Times: status => times(status.schedule),
    Starts: status => status.target,
    State: stateOf,
    Next: status => time(status.next),
    Started: status => status.started.toLocaleString(),
    History: executionsOf,
    '': ({ name, paused, running }) => actions(
      paused ? ['Resume', 'stored-schedules/resume', { name }] : ['Pause', 'stored-schedules/pause', { name }],
      !running && ['Run now', 'stored-schedules/trigger', { name }]),
  }), pager('stored', page[PAGE - 1]?.name));
}
