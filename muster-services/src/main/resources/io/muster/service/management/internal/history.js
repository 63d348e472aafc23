// The retained writes of a bean. They load only on request, because each search is audited and reads the log.
import { PAGE, badge, button, byId, call, element, json, loader, state, table, time } from './common.js';

const load = loader('past-writes');
let bean = null;
let repeat = () => {};

const instant = id => byId(id).value && new Date(byId(id).value).toISOString();

function search() {
  page({
    method: byId('past-method').value.trim(),
    key: byId('past-key').value,
    text: byId('past-text').value,
    since: instant('past-since'),
    before: instant('past-before'),
  }, [0]);
}

/** After a crash, this node may lack writes that a rewind still covers. */
function beginning({ index, time: since }) {
  if (index <= 1) return element('p', 'muted', 'The log of this node begins with the first write of the group.');
  const others = state.node.groups[0].members.filter(({ id, role }) => id !== state.node.nodeId && role !== 'WITNESS').map(({ id }) => id);
  return element('p', 'muted', `The log of this node begins at index ${index}`, ...since ? [', ', time(since)] : [], '.',
    others.length ? ` For earlier writes, ask ${others.join(' or ')}.` : '');
}

/** Shows the page that begins at the last of the indexes. The earlier ones lead back. */
function page(filter, indexes) {
  repeat = () => page(filter, indexes);
  byId('past-writes').replaceChildren(element('p', 'muted', 'Searching…'));
  load(async () => {
    const [found, spans] = await Promise.all([
      call('beans/history', { bean: bean.name, group: bean.group, ...filter, from: indexes.at(-1), limit: PAGE }), call('history')]);
    const span = spans.find(each => each.group === found.group);
    return [
      element('div', 'scroll tall', table(found.writes, found.next ? 'No match so far.' : 'No retained write matches.', {
        Index: write => write.index,
        Time: write => time(write.time),
        Method: write => element('span', '', write.method, write.calls > 1 ? ` × ${write.calls}` : '', ' ',
          write.voided ? badge('voided') : '', write.repeats ? element('span', 'badge warn', `repeats ${write.repeats}`) : ''),
        Arguments: write => json(write.arguments),
      })),
      found.next ? '' : beginning(found.logStart),
      element('p', 'buttons',
        span ? element('span', 'muted', 'A rewind reaches back to ', time(span.earliestTime)) : '',
        indexes.length > 1 ? button('Newer', '', () => page(filter, indexes.slice(0, -1))) : '',
        found.next ? button('Older', '', () => page(filter, [...indexes, found.next])) : ''),
      span?.shortened ? element('p', 'cause', span.shortened) : ''];
  });
}

byId('past-filter').onsubmit = event => {
  event.preventDefault();
  search();
};

/** Repeats the search that is on the screen. */
export function reloadHistory() {
  if (!byId('past').hidden) repeat();
}

/** Shows the calls of a bean, or those that have a key as a whole value. */
export function showHistory(chosen, key = '') {
  bean = chosen;
  byId('field').hidden = true;
  byId('past').hidden = false;
  byId('past-title').textContent = `History of ${bean.name}`;
  byId('past-filter').reset();
  byId('past-key').value = key;
  byId('past').scrollIntoView({ block: 'nearest' });
  byId('past-key').focus();
  search();
}
