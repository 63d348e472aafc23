// The dialogs that call a write or change a map.
import { banner, call, requireJson } from './common.js';
import { ask } from './form.js';

/** Returns a sender for one dialog. It keeps its idempotency key until it has an answer, so a repetition runs once. */
function sender(route) {
  let idempotencyKey = null;
  return async (parameters, input) => {
    // randomUUID needs HTTPS.
    idempotencyKey ??= crypto.getRandomValues(new Uint32Array(4)).join('-');
    const written = await call(route, { ...parameters, idempotencyKey }, 'POST', `{"input":${input}}`);
    idempotencyKey = null;
    if (written.failed) throw new Error(written.failures[0]);
    return written;
  };
}

export async function askCall({ name: bean, group }, after) {
  const writes = await call('beans/writes', { bean, group }).catch(error => banner('notice', error.message));
  if (!writes) return;
  const labels = writes.map(({ signature, parameters }) => `${signature.split('(')[0]}(${parameters.join(', ')})`);
  const write = sender('beans/call');
  ask(`Call ${bean}, past the application's guards`, 'Call', [
    { name: 'write', label: 'Write', options: labels },
    { name: 'input', label: 'Arguments, as a JSON array', value: '[]', json: true },
  ], async values => {
    requireJson('array', values.input);
    const { result } = await write({ bean, group, method: writes[labels.indexOf(values.write)]?.signature ?? '' }, values.input);
    after();
    return { notice: 'Call: ' + (result === null ? 'done' : 'returned ' + JSON.stringify(result)) };
  });
}

/** Asks for a new entry, or for the new value of a row. */
export function askPut({ name, type }, row, after) {
  const write = sender('collections/put');
  const isMap = type.startsWith('map<');
  ask(row ? `Change ${JSON.stringify(row.key)} in ${name}` : `Put into ${name}`, 'Put', [
    !row && { name: 'key', label: 'Key', hint: 'JSON for a record' },
    isMap && { name: 'value', label: 'Value, as JSON', value: row ? JSON.stringify(row.value, null, 2) : '', json: true },
  ].filter(Boolean), async ({ key, value = 'null' }) => {
    requireJson('value', value);
    const { done } = await write({ name },
      `{"key":${JSON.stringify(row ? row.key : key)},"value":${value},"expiresAt":${JSON.stringify(row?.expiresAt ?? null)}}`);
    after();
    if (!done) throw new Error('The entry has expired meanwhile.');
  });
}

export function askRemove({ name }, { key }, after) {
  const write = sender('collections/remove');
  ask(`Remove ${JSON.stringify(key)} from ${name}?`, 'Remove', [], () => write({ name }, JSON.stringify({ key })).then(after));
}
