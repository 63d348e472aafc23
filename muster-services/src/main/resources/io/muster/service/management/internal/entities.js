// The entities of one type that have a saved state, and the state of one.
import { PAGE, actions, byId, call, element, link, pager, refresh, show, state, table } from './common.js';
import { askExport } from './exports.js';

let chosen = null;

/** Opens the view with a type. */
export function showEntities(type) {
  byId('entity-type').value = type;
  state.after.entities = '';
  chosen = null;
  location.hash = '#/entities';
  refresh();
}

export async function entities() {
  const type = byId('entity-type').value.trim();
  byId('entity-id').disabled = !type;
  const rows = await (type ? call('entities/list', { type, after: state.after.entities ?? '', limit: PAGE })
    : call('entities/states', { limit: PAGE }));
  show('entity-list', table(rows, 'No entity has a saved state.', {
    Type: row => link(row.type, () => showEntities(row.type)),
    Entity: row => link(row.entityId, () => { chosen = { type: row.type, id: row.entityId }; }),
    Shard: row => row.shard,
    Bytes: row => row.bytes.toLocaleString(),
    '': ({ type, entityId: id }) => actions(['Delete state', 'entities/delete-state', { type, id }, `Delete the state of ${id} permanently?`]),
  }), pager('entities', type && rows[PAGE - 1]?.entityId));
  byId('entity').hidden = !chosen;
  if (!chosen) return;
  byId('entity-title').textContent = `${chosen.type} ${chosen.id}`;
  show('entity-state', element('pre', '', await call('entities/state', chosen).then(shown => shown.json, error => error.message)));
}

byId('entity-type').onchange = ({ target }) => showEntities(target.value);
byId('entity-id').onchange = ({ target }) => {
  chosen = target.value ? { type: byId('entity-type').value.trim(), id: target.value } : null;
  refresh();
};
byId('entity-export').onclick = () => {
  const entity = byId('entity-type').value.trim();
  askExport(entity || 'entities', { entity });
};
