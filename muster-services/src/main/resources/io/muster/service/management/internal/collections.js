// The collections. They load only on request, because each read is audited.
import { actions } from './changes.js';
import { PAGE, button, byId, call, element, json, key, loader, may, offerLocal, table, time } from './common.js';
import { askExport } from './exports.js';
import { showHistory } from './history.js';
import { askPut, askRemove } from './writes.js';

const loadList = loader('collection-list', offerLocal('collection-local'));
const loadEntries = loader('collection-entries', offerLocal('collection-local'));
let listedAfter = null;
let chosen = null;
let repeat = () => {};

const count = number => number.toLocaleString();
const local = () => byId('collection-local').checked;
const writable = () => may('collections/put') && /^(map|set)</.test(chosen.type);

function list(after) {
  listedAfter = after;
  loadList(() => call('collections', { after, limit: PAGE, local: local() }).then(rows => [
    table(rows, 'No collection has entries.', {
      Name: row => button(row.name, 'link', () => choose(row)),
      Type: row => element('span', 'muted', row.type),
      Entries: row => count(row.size),
    }),
    element('p', 'buttons',
      after ? button('First page', '', () => list('')) : '',
      rows.length === PAGE ? button('Next page', '', () => list(rows.at(-1).name)) : '')]));
}

function choose(collection) {
  chosen = collection;
  byId('collection').hidden = false;
  byId('collection-title').replaceChildren(chosen.name, actions(
    writable() && button('Put', '', () => askPut(chosen, null, reload)),
    button('Export', '', () => askExport(chosen.name, { collection: chosen.name, local: local() }))));
  byId('collection-find').hidden = /^(ref|once|counter)\b/.test(chosen.type);
  byId('collection-key').value = '';
  byId('collection-entries').replaceChildren();
  byId('collection').scrollIntoView({ block: 'nearest' });
  page([0]);
}

function load(route, parameters, empty, footer) {
  repeat = () => loadEntries(() => call(route, { name: chosen.name, local: local(), ...parameters })
    .then(found => [entries(found.entries, empty), element('p', 'buttons', ...footer(found))]));
  repeat();
}

function entries(rows, empty) {
  const any = name => rows.some(row => name in row);
  const hasValues = !chosen.type.startsWith('set<');
  return element('div', 'scroll tall', table(rows, empty, {
    ...(any('key') && { Key: row => key(row.key) }),
    ...(hasValues && { Value: row => json(row.value) }),
    ...(any('priority') && { Priority: row => row.priority }),
    ...(any('expiresAt') && { Expires: row => time(row.expiresAt) }),
    ...(writable() && {
      '': row => actions(hasValues && button('Change', '', () => askPut(chosen, row, reload)), button('Remove', '', () => askRemove(chosen, row, reload))),
    }),
  }));
}

function page(offsets) {
  const offset = offsets.at(-1);
  load('collections/entries', { offset, limit: PAGE }, 'There are no entries here.', found => [
    element('span', 'muted', found.entries.length ? `${count(offset + 1)}–${count(offset + found.entries.length)} of ${count(found.size)}` : ''),
    offsets.length > 1 ? button('Previous page', '', () => page(offsets.slice(0, -1))) : '',
    found.next ? button('Next page', '', () => page([...offsets, found.next])) : '']);
}

function reload() {
  list(listedAfter ?? '');
  repeat();
}

byId('collection-reload').onclick = reload;
byId('collection-local').onchange = reload;
byId('collection-find').onsubmit = event => {
  event.preventDefault();
  const text = byId('collection-key').value;
  load('collections/entry', { key: text }, 'The collection has no such key.', ({ entries: [found] }) => [
    found?.positional ? '' : button('Calls with this key', '', () => {
      location.hash = '#/beans';
      showHistory({ name: chosen.name, group: '' }, found ? JSON.stringify(found.key) : text || '""');
    }),
    button('All entries', '', () => choose(chosen))]);
};
addEventListener('hashchange', () => { listedAfter = null; });

export function collections() {
  if (listedAfter === null) reload();
}
