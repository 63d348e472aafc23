// The data of the beans. It loads only on request, because each read is audited and may make writes wait.
import { PAGE, actions, button, byId, call, element, json, key, show, table } from './common.js';
import { askExport } from './exports.js';
import { showHistory } from './history.js';
import { askCall } from './writes.js';

let beans = null;
let chosen = null;
let requests = 0;

const scope = ({ name, group }) => ({ bean: name, group, local: byId('bean-local').checked });
const count = number => number.toLocaleString();
const problem = error => element('p', 'cause', error.message);

async function list() {
  beans = [];
  try {
    beans = await call('beans', { local: byId('bean-local').checked });
  } catch (error) {
    show('bean-list', problem(error));
    return;
  }
  byId('bean-list').replaceChildren(...beans.flatMap(bean => [
    element('h3', '', bean.name, element('span', 'muted', bean.group), actions(
      button('History', '', () => { chosen = null; showHistory(bean); }),
      button('Call a write', '', () => askCall(bean, reload)),
      button('Export', '', () => askExport(bean.name, scope(bean))))),
    table(bean.fields, 'It has no saved fields.', {
      Field: field => button(field.name, 'link', () => choose(bean, field)),
      Type: field => element('span', 'muted', field.type),
      Entries: field => field.sensitive ? '***' : field.size < 0 ? null : count(field.size),
    })]));
  if (!beans.length) show('bean-list', element('p', 'muted', 'This node has no beans.'));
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

/** Shows the response of a route, unless a later request has been made meanwhile. */
async function load(route, parameters, draw) {
  const mine = ++requests;
  const drawn = await call(route, { ...scope(chosen.bean), field: chosen.field.name, ...parameters })
    .then(draw, error => [problem(error)]);
  if (mine === requests) byId('field-entries').replaceChildren(...drawn);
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
    element('p', 'buttons', element('span', 'muted', `index ${count(found.appliedIndex)}`), button('All entries', '', () => choose(chosen.bean, chosen.field)))]);
}

function reload() {
  list();
  if (chosen) choose(chosen.bean, chosen.field);
}

byId('bean-reload').onclick = reload;
byId('bean-local').onchange = reload;
byId('field-find').onsubmit = event => {
  event.preventDefault();
  find(byId('field-key').value);
};
addEventListener('hashchange', () => { beans = null; });

export function beanData() {
  if (!beans) list();
}
