// The held locks, the singletons and the consumers.
import { PAGE, badge, call, element, pager, show, state, table, time } from './common.js';
import { Filter } from './filter.js';

const filter = new Filter('lock', 'locks');
const mode = ({ shared, permits }) => shared ? 'read' : permits > 1 ? 'semaphore' : 'exclusive';

export async function locks() {
  const [held, singletons, tasks] = await Promise.all([
    call('locks', { ...filter.read(), after: state.after.locks ?? '', limit: PAGE }), call('singletons'), call('tasks')]);
  const lines = cell => lock => element('div', '', ...lock.holders.map(holder => element('div', '', cell(holder))));
  show('lock-list', table(held, filter.read().prefix ? 'No held lock matches.' : 'No lock is held.', {
    Name: lock => lock.name,
    Holder: lines(holder => holder.node),
    'Fencing token': lines(holder => holder.token),
    Since: lines(holder => time(holder.since)),
    Mode: lock => badge(mode(lock)),
    Held: ({ shared, holders: { length }, permits }) => shared ? `${length} reader${length > 1 ? 's' : ''}` : `${length} of ${permits}`,
    Waiting: lock => lock.waiters,
  }), pager('locks', held[PAGE - 1]?.name));
  const holder = task => singletons.find(lock => lock.name === task.name)?.holders[0];
  const taskColumns = { Name: task => task.name, State: task => badge(task.state), Node: task => task.node };
  show('singleton-list', table(tasks.filter(task => task.kind === 'SINGLETON'), 'There are no singletons.', {
    ...taskColumns,
    'Fencing token': task => holder(task)?.token,
    Since: task => time(holder(task)?.since),
  }));
  show('consumer-list', table(tasks.filter(task => task.kind === 'CONSUMER'), 'There are no consumers.', taskColumns));
}
