// The dead letters of entities and of the outbox.
import { actions } from './changes.js';
import { PAGE, call, element, fact, pager, show, state, table, time } from './common.js';
import { Filter } from './filter.js';
import { Selection, offerCauses } from './selection.js';

const LISTS = {
  'dead-letters': {
    path: 'dead-letters', prefix: 'letter', kind: 'entity-dead-letters', filter: new Filter('letter', 'dead-letters'),
    selection: new Selection(letter => letter.messageId, ({ messageId: id }) => [
      ['Requeue', 'dead-letters/requeue', { id }], ['Drop', 'dead-letters/drop', { id }, 'Delete this message permanently?']]),
    columns: {
      Type: letter => letter.type,
      Entity: letter => letter.entityId,
      Method: letter => letter.method,
      Since: letter => time(letter.since),
      Deliveries: letter => letter.deliveries,
    },
  },
  outbox: {
    path: 'outbox/dead-letters', prefix: 'outbox', kind: 'outbox-dead-letters', filter: new Filter('outbox', 'outbox'),
    selection: new Selection(row => row.id, ({ id }) => [
      ['Retry', 'outbox/retry', { id }],
      ['Drop', 'outbox/drop', { id }, 'Delete this row permanently, and relay the later rows of its transaction?']]),
    columns: {
      Kind: row => row.kind,
      Target: row => row.target,
      Written: row => time(row.created),
      'Rows behind it': row => row.waiting,
    },
  },
};

/** Opens a view with the dead letters that have a cause, or with all for the empty string. */
export function showLetters(view, cause) {
  LISTS[view].filter.set({ cause });
  location.hash = '#/' + view;
}

async function list(view) {
  const { path, prefix, kind, selection, columns, filter } = LISTS[view];
  const { cause } = filter.read();
  const [letters, problems] = await Promise.all([call(path, { after: state.after[view] ?? '', limit: PAGE, cause }), call('problems')]);
  offerCauses(prefix + '-cause', problems.filter(problem => problem.kind === kind));
  const boxes = selection.column(letters);
  show(prefix + '-selection', selection.bar());
  show(prefix + '-list', table(letters, `There are no dead letters${cause && ' with this cause'}${letters.after ? ' on this page' : ''}.`, {
    ...boxes,
    ...columns,
    Failure: letter => letter.failure,
    '': letter => actions(...selection.offers(letter)),
  }), pager(view, letters.after ?? (letters[PAGE - 1] && selection.idOf(letters[PAGE - 1]))));
}

export const deadLetters = () => list('dead-letters');

export async function outbox() {
  const [metrics] = await Promise.all([call('metrics'), list('outbox')]);
  const figure = (name, unit = '') => element('span', 'figure', metrics['muster_outbox_' + name].toLocaleString() + unit);
  show('outbox-facts', fact('Rows in the table', figure('rows')), fact('Dead letters', figure('dead_letters')),
    fact('Oldest due row', figure('oldest_seconds', ' s')), fact('Relayed by this node', figure('relayed_total')));
}
