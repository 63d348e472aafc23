// The tiles of the members on the overview.
import { actions } from './changes.js';
import { badge, byId, element, fact, show, state } from './common.js';

/** A node can have the whole log and still serve nothing. */
function memberState(member, problems) {
  const has = kind => problems.some(problem => problem.kind === kind && problem.node === member.id);
  if (member.state === 'UNREACHABLE' || has('node-absent')) return 'unreachable';
  if (has('node-unready')) return 'not ready';
  return has('fork') ? 'may differ' : ['SELF', 'SYNCED'].includes(member.state) ? 'in sync' : member.state;
}

function tile(member, problems) {
  const { id } = member;
  const { groups } = state.node;
  const [main] = groups;
  const leads = id === main.leaderId;
  const led = groups.filter(group => group.leaderId === id).length;
  const weight = state.samples.at(-1)?.loads.find(load => load.nodeId === id)?.shardWeight;
  const condition = memberState(member, problems);
  const answers = condition !== 'unreachable' && !state.minority;
  // While a group has no known leader, this member may be about to become it.
  const idle = groups.every(group => group.leaderId) ? 'leads nothing' : 'unknown';
  const role = leads ? 'leader' : led ? `leads ${led} group${led > 1 ? 's' : ''}` : member.role === 'VOTER' ? idle : member.role;
  const others = main.members.some(each => each.id !== id && each.role === 'VOTER');
  const made = element('section', leads ? 'card leader' : 'card',
    element('h2', '', id, badge(role)),
    element('div', 'muted', [member.address, ...member.labels, ...weight === 0 ? ['shard weight 0'] : []].join(' · ')),
    element('div', 'facts',
      fact('State', badge(condition)),
      fact('Lag', member.lag < 0 ? null : member.lag.toLocaleString()),
      fact('Leads', `${led} of ${groups.length}`),
      actions(
        answers && !leads && member.role === 'VOTER'
          && ['Make leader', 'leadership/transfer', { to: id }, `Move the leadership of the group ${main.group} to ${id}? The other groups keep their leaders.`],
        answers && others && (led > 0 || weight > 0) && ['Drain', 'members/drain', { id }, `Move all leaderships away from ${id}?`],
        answers && weight === 0 && ['Resume', 'members/resume', { id }])));
  made.dataset.member = id;
  return made;
}

export function showMembers(members, problems) {
  show('members', ...members.map(member => tile(member, problems)));
  const spare = state.node.failuresTolerated;
  byId('tolerance').textContent = state.minority ? 'This node reaches no majority of the voters, so its view may be out of date.'
    : `The cluster can take ${spare || 'no'} further node failure${spare > 1 ? 's' : ''}.`;
}
