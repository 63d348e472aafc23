// The data of the beans. It loads only on request, because each read is audited and may make writes wait.
import { actions } from './changes.js';
import { PAGE, button, byId, call, element, json, key, loader, may, offerLocal, table } from './common.js';
import { askExport } from './exports.js';
import { reloadHistory, showHistory } from './history.js';
import { askCall } from './writes.js';

const loadList = loader('bean-list', offerLocal('bean-local'));
const loadEntries = loader('field-entries', offerLocal('bean-local'));
let listed = false;
let chosen = null;
let repeat = () => {};

const scope = ({ name, group }) => ({ bean: name, group, local: byId('bean-local').checked });
const count = number => number.toLocaleString();

function list() {
  listed = true;
  loadList(async () => {
    const beans = await call('beans', { local: byId('bean-local').checked });
    if (!beans.length) return [element('p', 'muted', 'This node has no beans.')];
    return [...beans.flatMap(bean => [
      element('h3', '', element('span', '', bean.name), element('span', 'muted', bean.group), actions(
        button('History', '', () => showHistory(bean)),
        may('beans/call') && button('Call a write', '', () => askCall(bean, reload)),
        button('Export', '', () => askExport(bean.name, scope(bean))))),
      table(bean.fields, 'It has no saved fields.', {
        Field: field => button(field.name, 'link', () => choose(bean, field)),
        Type: field => element('span', 'muted', field.type),
        Entries: field => field.sensitive ? '***' : field.size < 0 ? null : count(field.size),
      })]), may('beans/call') ? '' : element('p', 'muted', 'Calls of writes need muster.management.allow-writes.')];
  });
}

function choose(bean, field) {
  chosen = { bean, field };
  byId('field').hidden = false;
  byId('past').hidden = true;
  byId('field-title').textContent = `${bean.name}.${field.name}`;
  byId('field-key').value = '';
  byId('field-entries').replaceChildren();
  byId('field').scrollIntoView({ block: 'nearest' });
  page([0]);
}

function load(route, parameters, draw) {
  repeat = () => loadEntries(() => call(route, { ...scope(chosen.bean), field: chosen.field.name, ...parameters }).then(draw));
  repeat();
}

function entries({ size, entries: rows }, empty) {
  byId('field-find').hidden = size < 0;
  return element('div', 'scroll tall', table(rows, empty, { ...(size >= 0 && { Key: row => key(row.key) }), Value: row => json(row.value) }));
}

/** Shows the page at the last of the offsets. The earlier ones lead back, since a page of large values is shorter. */
function page(offsets) {
  const offset = offsets.at(-1);
  load('beans/entries', { offset, limit: PAGE }, found => [
    entries(found, 'There are no entries here.'),
    element('p', 'buttons',
      element('span', 'muted', (found.size > offset ? `${count(offset + 1)}–${count(offset + found.entries.length)} of ${count(found.size)} · ` : '')
        + `index ${count(found.appliedIndex)}`),
      offsets.length > 1 ? button('Previous page', '', () => page(offsets.slice(0, -1))) : '',
      found.next ? button('Next page', '', () => page([...offsets, found.next])) : '')]);
}

function find(text) {
  load('beans/entry', { key: text }, found => [
    entries(found, 'The field has no such key.'),
    element('p', 'buttons',
      element('span', 'muted', `index ${count(found.appliedIndex)}`),
      button('Calls with this key', '', () => showHistory(chosen.bean, found.entries.length ? JSON.stringify(found.entries[0].key) : text || '""')),
      button('All entries', '', () => choose(chosen.bean, chosen.field)))]);
}

function reload() {
  list();
  if (!byId('field').hidden) repeat();
  reloadHistory();
}

byId('bean-reload').onclick = reload;
byId('bean-local').onchange = reload;
byId('field-find').onsubmit = event => {
  event.preventDefault();
  find(byId('field-key').value);
};
addEventListener('hashchange', () => { listed = false; });

export function beanData() {
  if (!listed) reload();
}
