// The entities that have a saved state, and the state of one. They load only on request, because each read is audited.
import { actions } from './changes.js';
import { PAGE, button, byId, call, cutAt, element, loader, state, table } from './common.js';
import { askExport } from './exports.js';

const loadList = loader('entity-list');
const loadState = loader('entity-state');
let listed = null;
let chosen = null;

const typed = () => byId('entity-type').value.trim();

/** Opens the view with a type. */
export function showEntities(type) {
  byId('entity-type').value = type;
  location.hash = '#/entities';
  choose(null);
  list('');
}

function list(after) {
  const type = typed();
  listed = { after, changes: state.changes };
  byId('entity-id').disabled = !type;
  loadList(async () => {
    const rows = await (type ? call('entities/list', { type, after, limit: PAGE }) : call('entities/states', { limit: PAGE }));
    return [
      table(rows, 'No entity has a saved state.', {
        Type: row => button(row.type, 'link', () => showEntities(row.type)),
        Entity: row => button(row.entityId, 'link', () => choose({ type: row.type, id: row.entityId })),
        Shard: row => row.shard,
        Bytes: row => row.bytes.toLocaleString(),
        '': ({ type, entityId: id }) => actions(['Delete state', 'entities/delete-state', { type, id }, `Delete the state of ${id} permanently?`]),
      }),
      ...type ? [] : cutAt(rows, PAGE, `These are the ${PAGE} largest states. Choose a type to page through all of its entities.`),
      element('p', 'actions',
        after ? button('First page', '', () => list('')) : '',
        type && rows.length === PAGE ? button('Next page', '', () => list(rows.at(-1).entityId)) : '')];
  });
}

function showState() {
  if (chosen) loadState(async () => [element('pre', '', (await call('entities/state', chosen)).json)]);
}

function choose(entity) {
  chosen = entity;
  byId('entity').hidden = !chosen;
  if (!chosen) return;
  byId('entity-title').textContent = `${chosen.type} ${chosen.id}`;
  byId('entity-state').replaceChildren();
  byId('entity').focus();
  showState();
}

function reload() {
  list(listed?.after ?? '');
  showState();
}

export function entities() {
  if (listed?.changes !== state.changes) reload();
}

byId('entity-type').onchange = ({ target }) => showEntities(target.value);
byId('entity-id').onchange = ({ target }) => choose(target.value ? { type: typed(), id: target.value } : null);
byId('entity-reload').onclick = reload;
byId('entity-export').onclick = () => askExport(typed() || 'entities', { entity: typed() });
addEventListener('hashchange', () => { listed = null; });
