// The dialog that starts an execution, or sends a signal or a request.
import { change } from './changes.js';
import { banner, byId, call, element, isJob, requireJson, show } from './common.js';
import { attributesOf } from './filter.js';
import { isAsking, open } from './form.js';

const TITLES = { start: 'Start an execution', signal: 'Send a signal', request: 'Send a request' };
const form = byId('send-form');
const field = name => form.elements.namedItem(name);
const option = (label, value) => Object.assign(element('option', '', label), { value });
let current;

export const pageOf = ({ type, key }) => `#/workflows/${encodeURIComponent(type)}/${encodeURIComponent(key)}`;

function chooseType() {
  const starts = current.kind === 'start';
  const type = current.types.find(each => each.type === (starts ? field('type').value : current.run.type));
  const messages = Object.entries(type?.signals ?? {})
    .flatMap(([name, classes]) => classes.map(each => option(`${name} (${each})`, JSON.stringify([name, each]))));
  field('message').replaceChildren(...(starts ? [option('none', '')] : []), ...messages);
  byId('send-input-label').textContent = `Input as JSON (${type?.input})`;
  byId('send-submit').disabled = !type || !(starts || messages.length);
  byId('send-outcome').className = 'bad';
  banner('send-outcome', !type ? `This node lacks the code of ${starts ? 'any' : 'the'} workflow. Use another node.`
    : byId('send-submit').disabled ? 'This node knows no signal of the workflow.' : '');
  chooseMessage();
}

function chooseMessage() {
  byId('send-value').hidden = !field('message').value;
}

export async function openDialog(kind, run) {
  const types = await call('workflows/types').catch(error => banner('notice', error.message));
  if (!types || isAsking()) return;
  current = { kind, run, types: types.filter(({ type }) => !isJob(type)) };
  form.reset();
  show('send-title', element('span', '', TITLES[kind] + (run ? ` to ${run.key}` : '')));
  byId('send-start').hidden = kind !== 'start';
  byId('send-name-label').textContent = kind === 'start' ? 'With the signal' : 'Name';
  field('type').replaceChildren(...current.types.map(({ type }) => option(type, type)));
  open('send', kind === 'start' ? 'Start' : 'Send', submit);
  chooseType();
}

/** The text goes into the body as it was typed, so that long numbers keep their digits. */
function body(names) {
  return '{' + names.filter(name => field(name).value.trim()).map(name => {
    requireJson(name, field(name).value);
    return `"${name}":${field(name).value}`;
  }).join(',') + '}';
}

async function submit() {
  const { kind, run } = current;
  const [name, valueType] = JSON.parse(field('message').value || '[]');
  if (name && !field('value').value.trim()) throw new Error('The value is missing. Enter it as JSON.');
  if (kind !== 'start') {
    const outcome = await change({
      label: TITLES[kind], path: 'workflows/' + kind, keyName: 'idempotencyKey',
      parameters: { type: run.type, key: run.key, runId: run.runId, name, valueType }, body: body(['value']),
    });
    return { ...outcome, stays: kind === 'request' };
  }
  const given = Object.fromEntries(['type', 'key', 'delay', 'startAt', 'deadline', 'ifClosed', 'queue', 'queueKey', 'priority']
    .map(each => [each, field(each).value]));
  const outcome = await change({
    label: 'Start', path: 'workflows/start',
    // A start that replaces a closed execution would run again under the same key.
    keyName: name ? 'idempotencyKey' : given.key && given.ifClosed === 'KEEP' && 'key',
    parameters: { ...given, attribute: attributesOf(field('attribute').value), ...(name && { signal: name, valueType }) },
    body: body(name ? ['input', 'value'] : ['input']),
  });
  return { ...outcome, next: () => { if (outcome.kind === 'done') location.hash = pageOf(given); } };
}

field('type').onchange = chooseType;
field('message').onchange = chooseMessage;
