// The dialogs that call a write or change a map.
import { change } from './changes.js';
import { banner, byId, call, requireJson } from './common.js';
import { ask } from './form.js';

/** Removes the spaces outside strings, so that a call that is typed again equals its first request. Numbers keep their digits. */
const compact = text => text.replace(/("(?:\\.|[^"\\])*")|\s+/g, '$1');

async function write(label, path, parameters, input, after) {
  const subject = `${parameters.method ?? parameters.name} ${compact(input).slice(0, 200)}`;
  const outcome = await change({ label, subject, path, parameters, body: `{"input":${compact(input)}}`, keyName: 'idempotencyKey' });
  after();
  return outcome;
}

export async function askCall({ name: bean, group }, after) {
  const writes = await call('beans/writes', { bean, group }).catch(error => banner('notice', error.message));
  if (!writes) return;
  const labels = writes.map(({ signature, parameters }) => `${signature.split('(')[0]}(${parameters.join(', ')})`);
  ask(`Call ${bean}, past the application's guards`, 'Call', [
    { name: 'write', label: 'Write', options: labels },
    { name: 'input', label: 'Arguments, as a JSON array', value: '[]', json: true },
  ], values => {
    requireJson('array', values.input);
    return write('Call ' + bean, 'beans/call', { bean, group, method: writes[labels.indexOf(values.write)]?.signature ?? '' }, values.input, after);
  });
}

/** Asks for a new entry, or for the new value of a row. A new entry replaces none: its key's value is shown first. */
export function askPut(collection, row, after, proposed = undefined) {
  const { name, type } = collection;
  const isMap = type.startsWith('map<');
  const present = row ? JSON.stringify(row.value, null, 2) : '';
  ask(row ? `${proposed ? 'Replace the value of' : 'Change'} ${JSON.stringify(row.key)} in ${name}` : `Put into ${name}`, proposed ? 'Replace' : 'Put', [
    !row && { name: 'key', label: 'Key', hint: 'JSON for a record' },
    proposed && { name: 'present', label: 'The key exists, with this value', value: present, json: true, readOnly: true },
    isMap && { name: 'value', label: 'Value, as JSON', value: proposed ?? present, json: true },
  ].filter(Boolean), async ({ key, value = 'null' }) => {
    requireJson('value', value);
    const outcome = await write('Put', 'collections/put', { name, ifAbsent: !row },
      `{"key":${JSON.stringify(row ? row.key : key)},"value":${value},"expiresAt":${JSON.stringify(row?.expiresAt ?? null)}}`, after);
    const [old] = outcome.kind === 'nothing' && isMap && !row ? await call('collections/entry', { name, key }).then(found => found.entries, () => []) : [];
    return { ...outcome, next: old && (() => { byId('ask').close(); askPut(collection, old, after, value); }) };
  });
}

export function askRemove({ name }, { key }, after) {
  ask(`Remove ${JSON.stringify(key)} from ${name}?`, 'Remove', [], () => write('Remove', 'collections/remove', { name }, JSON.stringify({ key }), after));
}
