// The data of the beans. It loads only on request, because each read is audited and may make writes wait.
import { PAGE, actions, button, byId, call, element, send, show, table } from './common.js';

const INLINE = 120;
let beans = null;
let chosen = null;
let requests = 0;
let download = null;

const scope = ({ name, group }) => ({ bean: name, group, local: byId('bean-local').checked });
const count = number => number.toLocaleString();
const problem = error => element('p', 'cause', error.message);

function json(value) {
  const text = JSON.stringify(value);
  if (text.length <= INLINE) return element('code', '', text);
  return element('details', '', element('summary', '', element('code', '', text)), element('pre', '', JSON.stringify(value, null, 2)));
}

/** Shows a key as the look-up takes it, which is without quotes for a text. */
const key = value => typeof value === 'string' && value ? element('code', '', value) : json(value);

async function list() {
  beans = [];
  try {
    beans = await call('beans', { local: byId('bean-local').checked });
  } catch (error) {
    show('bean-list', problem(error));
    return;
  }
  byId('bean-list').replaceChildren(...beans.flatMap(bean => [
    element('h3', '', bean.name, element('span', 'muted', bean.group), actions(button('Export', '', () => exportBean(bean)))),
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

/** Reads an export, whose first line states its number of lines. */
async function receive(response, report) {
  const reader = response.body.getReader();
  const parts = [];
  let head = '';
  let total = 0;
  let lines = 0;
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    // The browser may keep a blob on disk.
    parts.push(new Blob([chunk.value]));
    if (!total) {
      head += new TextDecoder().decode(chunk.value.subarray(0, 1024));
      total = Number(/,"lines":(\d+),"fields":/.exec(head)?.[1] ?? 0);
    }
    for (let at = chunk.value.indexOf(10); at >= 0; at = chunk.value.indexOf(10, at + 1)) lines++;
    if (total) report(lines / total);
  }
  if (!total || lines !== total) throw new Error('the download broke off');
  return new Blob(parts, { type: 'application/json' });
}

async function exportBean(bean) {
  if (download) return;
  download = new AbortController();
  const text = element('div', '', `Exporting ${bean.name}…`);
  const bar = element('progress', '');
  const stop = element('p', 'buttons', button('Stop', '', () => download.abort()));
  byId('bean-export').replaceChildren(text, bar, stop);
  byId('bean-export').hidden = false;
  try {
    const file = await receive(await send('beans/export', scope(bean), 'POST', undefined, download.signal), share => {
      bar.value = share;
      text.textContent = `Exporting ${bean.name}: ${Math.floor(100 * share)}%`;
    });
    const href = URL.createObjectURL(file);
    Object.assign(element('a', ''), { href, download: bean.name + '.json' }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
    text.textContent = `Exported ${bean.name}.json: ${count(file.size)} bytes`;
  } catch (error) {
    text.textContent = `${bean.name} was not exported: ${download.signal.aborted ? 'stopped' : error.message}`;
    bar.remove();
  }
  stop.remove();
  download = null;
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
