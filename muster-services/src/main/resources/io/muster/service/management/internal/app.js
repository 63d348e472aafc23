// The dashboard: its frame and its simpler views.
import { PAGE, badge, banner, byId, call, cutAt, element, link, refresh, show, state, table, time } from './common.js';
import { beanData } from './beans.js';
import { actions, hasUnknown, showUnknown } from './changes.js';
import { chart } from './chart.js';
import { collections } from './collections.js';
import { entities } from './entities.js';
import { execution } from './execution.js';
import { tracked, watch } from './freshness.js';
import { jobs } from './jobs.js';
import { deadLetters, outbox } from './letters.js';
import { locks } from './locks.js';
import { showMembers } from './members.js';
import { remedy, showProblems } from './problems.js';
import { queues } from './queues.js';
import { storedSchedules } from './stored-schedules.js';
import { showWork } from './work.js';
import { workflows } from './workflows.js';

const SAMPLES = 60;
const RUNS_KEPT = 100;

/** Adds up the growth of each node's counters. A node that is new or has restarted counts from its next sample. */
function growth(before, after, field) {
  return after.loads.reduce((sum, load) => {
    const old = before.loads.find(each => each.nodeId === load.nodeId);
    return sum + (old ? Math.max(0, load[field] - old[field]) : 0);
  }, 0);
}

async function sample() {
  const loads = await call('load');
  const at = performance.now();
  state.samples = [...state.samples.filter(each => at - each.at < (SAMPLES + 1) * 1000), { at, loads }];
}

function charts() {
  const steps = state.samples.slice(1).map((after, i) => ({ before: state.samples[i], after, at: after.at }));
  chart('writes', steps.map(({ before, after, at }) => ({ at, value: growth(before, after, 'writes') * 1000 / (at - before.at) })), '');
  chart('latency', steps
    .map(({ before, after, at }) => ({ at, value: growth(before, after, 'commitMicros') / growth(before, after, 'commits') / 1000 }))
    .filter(point => Number.isFinite(point.value)), ' ms');
}

function describe({ type, fields: { group, node, term, ...rest } }) {
  if (type === 'Gap') return rest.missed < 0 ? 'the node has restarted' : `${rest.missed} events were lost`;
  if (type === 'Change') {
    const { timeout, ...given } = rest.arguments;
    return [rest.route, ...Object.values(given), 'by', rest.caller + ':', rest.result].join(' ');
  }
  return [node, group, 'term ' + term, ...Object.values(rest).map(String).filter(Boolean)].join(' · ');
}

function showPlacement({ enabled, settled, problem, nodes, shards }) {
  byId('placement').hidden = !enabled;
  if (!enabled) return;
  show('placement-state', problem ? element('span', 'bad', problem) : badge(settled ? 'settled' : 'pending'));
  show('placement-nodes', table(nodes, '', {
    Node: node => node.id,
    Zone: node => node.zone || null,
    State: node => badge(node.state === 'DRAINING' && !node.held ? 'drained' : node.state),
    Holds: node => node.held,
    Leads: node => node.led,
  }));
  show('placement-shards', table(shards, '', {
    Shard: shard => shard.name,
    Leader: shard => shard.leader ?? badge('no leader'),
    Replicas: shard => shard.replicas.join(', '),
    'Moving to': shard => shard.learners.join(', ') || null,
    Size: shard => Math.ceil(shard.bytes / 1024).toLocaleString() + ' KiB',
  }));
}

function switchState({ active, next, progress, warning }) {
  if (!active) return badge('not in force');
  if (progress) return element('span', '', badge(warning ? 'waiting' : 'switching'), ` to ${next}, ${progress}`);
  if (next) return element('span', '', badge(warning ? 'waiting' : 'pending'), ` to ${next}`);
  return null;
}

function showReleases(groups) {
  byId('releases').hidden = !groups.length;
  const ids = [...new Set(groups.flatMap(group => group.nodes.map(node => node.id)))];
  const release = id => ({ active, nodes }) => {
    const node = nodes.find(each => each.id === id);
    return node?.release && element('span', '', node.release + ' ',
      node.problem ? badge('trial failed') : node.standby ? badge('standby') : active ? badge('active') : '');
  };
  show('release-list', table(groups, '', {
    Group: group => group.group,
    'Active release': group => group.active,
    ...Object.fromEntries(ids.map(id => ['Node ' + id, release(id)])),
    Switch: switchState,
    '': ({ group, next, progress, warning }) => actions(next && !progress && warning?.startsWith('MUSTER-0612')
      && ['Switch now', 'releases/switch', { group }, `Pause the writes of ${group}, and switch to ${next}?`]),
  }), ...groups.filter(group => group.warning).map(group => element('p', 'warn', `${group.group}: ${group.warning}`)));
}

function showHeap({ maxBytes, usedBytes, evictableBytes, holders }) {
  const size = bytes => Math.floor(bytes / 2 ** 20).toLocaleString() + ' MiB';
  const parts = holders.filter(holder => holder.bytes >= 2 ** 20).map(holder => `; ${holder.name} ${size(holder.bytes)}`);
  byId('heap').textContent = `Heap: ${Math.floor(100 * usedBytes / maxBytes)} % of ${size(maxBytes)}, ${size(evictableBytes)} evictable${parts.join('')}.`;
}

async function overview() {
  // The problems and the members need no quorum, so they are shown even if another call fails.
  const rest = Promise.all([call('shards'), call('placement'), call('releases'), call('events/recent', { after: state.events[0]?.id ?? '' }),
    call('work').then(showWork), call('heap').then(showHeap)]);
  rest.catch(() => {});
  const [problems, members] = await Promise.all([call('problems'), call('members')]);
  showProblems(problems);
  showMembers(members, problems);
  const [shards, placement, releases, events] = await rest;
  state.events = [...events.reverse(), ...state.events].slice(0, PAGE);
  charts();
  showReleases(releases);
  showPlacement(placement);
  const shard = group => group.role === 'REMOTE' ? undefined : shards.find(each => each.name === group.group);
  show('groups', table(state.node.groups, '', {
    Group: group => group.group,
    Leader: group => group.leaderId ?? badge('no leader'),
    Term: group => group.term,
    Commit: group => group.role === 'REMOTE' ? null : group.commitIndex.toLocaleString(),
    ...(shards.length && {
      Size: group => shard(group) && Math.ceil(shard(group).bytes / 1024).toLocaleString() + ' KiB',
      Outbox: group => shard(group)?.outbox,
    }),
    'This node': group => badge(group.reason ? 'not ready' : group.role === 'REMOTE' ? 'remote' : 'ready'),
  }));
  show('events', table(state.events, 'No events yet.', {
    Time: event => time(event.time),
    Event: event => event.type.replace(/\B[A-Z]/g, letter => ' ' + letter.toLowerCase()),
    Details: event => element('span', 'muted', describe(event)),
  }), ...cutAt(state.events, PAGE, `These are the latest ${PAGE} events. "muster events" lists more.`));
}

async function schedules() {
  const [declared, stored] = ['locks', 'workflows'].map(name => state.node.services.includes(name));
  byId('declared-schedules').hidden = !declared;
  byId('stored-schedules').hidden = !stored;
  await Promise.all([declared && declaredSchedules(), stored && storedSchedules()]);
}

async function declaredSchedules() {
  const all = await call('schedules');
  if (!all.some(schedule => schedule.name === state.schedule)) state.schedule = null;
  show('schedule-list', table(all, 'There are no schedules.', {
    Name: ({ name }) => link(name, () => { state.schedule = name; }),
    Times: schedule => schedule.times,
    State: schedule => badge(schedule.paused ? 'paused' : !schedule.holder ? 'unattended'
      : schedule.running ? 'running' : 'active'),
    Node: schedule => schedule.holder?.node,
    Next: schedule => time(schedule.next),
    Last: schedule => schedule.last && badge(schedule.last.outcome),
    '': ({ name, paused }) => actions(
      paused ? ['Resume', 'schedules/resume', { name }] : ['Pause', 'schedules/pause', { name }],
      ['Run now', 'schedules/trigger', { name }],
      ['Delete', 'schedules/delete', { name }, `Delete ${name} and its records? It returns when a node registers it again.`]),
  }));
  byId('runs').hidden = !state.schedule;
  if (!state.schedule) return;
  byId('runs-title').textContent = 'Runs of ' + state.schedule;
  const runs = (await call('schedules/records', { name: state.schedule })).reverse();
  show('run-list', table(runs, 'It has not run yet.', {
    Due: run => element('span', '', time(run.from), ' ', run.triggered ? badge('manual') : ''),
    Outcome: run => badge(run.outcome),
    Occurrences: run => run.count,
    Attempt: run => run.attempt || null,
    Node: run => run.node,
    Detail: run => run.detail,
  }), ...cutAt(runs, RUNS_KEPT, `Only the latest ${RUNS_KEPT} records are kept.`));
}

async function config() {
  const settings = (await call('config')).sort((a, b) => (a.source === 'default') - (b.source === 'default'));
  show('setting-list', table(settings, '', {
    Key: setting => setting.key,
    Value: setting => setting.value,
    Source: setting => element('span', setting.source === 'default' ? 'muted' : 'accent', setting.source),
  }));
}

const VIEWS = [
  { id: 'overview', title: 'Overview', draw: overview },
  { id: 'remedy', tab: 'overview', path: /^#\/remedy\//, draw: remedy },
  { id: 'beans', title: 'Beans', draw: beanData, admin: true },
  { id: 'collections', title: 'Collections', draw: collections, service: 'collections', admin: true },
  { id: 'workflows', title: 'Workflows', draw: workflows, service: 'workflows' },
  { id: 'execution', tab: 'workflows', path: /^#\/workflows\/[^/]+\/./, draw: execution, service: 'workflows' },
  { id: 'jobs', title: 'Jobs', draw: jobs, service: 'workflows' },
  { id: 'queues', title: 'Queues', draw: queues, service: 'workflows' },
  { id: 'schedules', title: 'Schedules', path: /^#\/(stored-)?schedules$/, draw: schedules, service: ['locks', 'workflows'] },
  { id: 'locks', title: 'Locks', draw: locks, service: 'locks' },
  { id: 'entities', title: 'Entities', draw: entities, service: 'entities', admin: true },
  { id: 'dead-letters', title: 'Dead letters', draw: deadLetters, service: 'entities' },
  { id: 'outbox', title: 'Outbox', draw: outbox, service: 'outbox' },
  { id: 'config', title: 'Configuration', draw: config },
];

let shownTab = null;
let shownRole = null;

function frame(node) {
  const runs = view => !view.service || [view.service].flat().some(name => node.services.includes(name));
  const offered = node ? VIEWS.filter(view => runs(view) && (!view.admin || node.admin)) : [];
  const current = offered.find(view => view.path?.test(location.hash) ?? '#/' + view.id === location.hash) ?? offered[0];
  const tab = current?.id === 'execution' && /^#\/workflows\/job(:|%3A)/i.test(location.hash) ? 'jobs' : current?.tab ?? current?.id;
  if (tab !== shownTab) state.after = {};
  shownTab = tab;
  show('tabs', ...offered.filter(view => view.title).map(view => Object.assign(element('a', '', view.title),
    { href: '#/' + view.id, ariaCurrent: view.id === tab ? 'page' : null })));
  VIEWS.forEach(view => { byId(view.id).hidden = view !== current; });
  byId('identity').textContent = node ? `${node.clusterName} · ${node.nodeId}` : '';
  show('role', ...(node ? [badge(node.role)] : []));
  byId('sign-in').hidden = !!node;
  byId('sign-out').hidden = !node || !sessionStorage.getItem('muster-token');
  watch(current?.id ?? null);
  showUnknown();
  return current;
}

const closeDialogs = () => document.querySelectorAll('dialog').forEach(dialog => dialog.close());

/** Shows the sign-in, with the node's reason unless the user has not tried yet. */
function signOut(refusal) {
  const tried = sessionStorage.getItem('muster-token');
  closeDialogs();
  frame(state.node = null);
  show('health');
  banner('problem', tried ? `The node does not accept this token. ${refusal.message}` : refusal.status === 403 ? refusal.message : '');
  byId('token').focus();
}

async function draw() {
  let node;
  try {
    node = await call('node');
  } catch (error) {
    if (error.status === 401 || error.status === 403) return signOut(error);
    if (!state.node) banner('problem', error.message);
    throw error;
  }
  // The hidden views still hold what the former role has seen.
  if ((shownRole ??= node.role) !== node.role) return location.reload();
  const view = frame(state.node = node);
  show('health', badge(node.reason ? 'not ready' : 'ready'));
  banner('problem', view.id === 'overview' ? '' : node.reason ?? node.groups[0].warning ?? '');
  await Promise.all([view.draw(), performance.now() - (state.samples.at(-1)?.at ?? -1000) >= 1000 && sample().catch(() => {})]);
  return view.id;
}

async function poll() {
  if (!document.hidden && byId('sign-in').hidden) await refresh();
  setTimeout(poll, 1000);
}

byId('sign-in').onsubmit = event => {
  event.preventDefault();
  // A header cannot carry other characters.
  sessionStorage.setItem('muster-token', byId('token').value.trim().replace(/[^!-~]/g, '?'));
  byId('token').value = '';
  refresh();
};
byId('sign-out').onclick = () => {
  if (hasUnknown() && !confirm('Sign out, and forget the changes whose outcome is unknown?')) return;
  sessionStorage.clear();
  location.reload();
};
byId('theme').onclick = () => {
  const system = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light';
  const theme = (document.documentElement.dataset.theme || system) === 'dark' ? 'light' : 'dark';
  localStorage.setItem('muster-theme', document.documentElement.dataset.theme = theme);
};
/** The link that a development node logs has the token. It must not stay in the address bar or the history. */
function takeToken() {
  const token = /^#token=([!-~]+)$/.exec(location.hash)?.[1];
  if (token) {
    sessionStorage.setItem('muster-token', token);
    history.replaceState(null, '', location.pathname);
  }
}
takeToken();
window.onhashchange = () => {
  takeToken();
  banner('notice', '');
  closeDialogs();
  // The refresh may have to wait for one that the node does not answer.
  if (state.node) frame(state.node);
  scrollTo(0, 0);
  refresh();
};
document.documentElement.dataset.theme = localStorage.getItem('muster-theme') ?? '';
state.draw = () => tracked(draw);
poll();
