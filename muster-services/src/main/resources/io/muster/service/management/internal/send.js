// The dialog that starts an execution, or sends a signal or a request.
import { banner, byId, call, element, refresh, requireJson, show } from './common.js';

const TITLES = { start: 'Start an execution', signal: 'Send a signal', request: 'Send a request' };
const form = byId('send-form');
const field = name => form.elements.namedItem(name);
const option = (label, value) => Object.assign(element('option', '', label), { value });
let current;

export const pageOf = ({ type, key }) => `#/workflows/${encodeURIComponent(type)}/${encodeURIComponent(key)}`;

/** Splits at the commas that a further name follows, so that a value may contain others. */
export const attributesOf = text => text.split(/,\s*(?=[\p{L}\p{N}._-]+\s*=)/u).map(pair => pair.trim().replace(/\s*=\s*/, '=')).filter(Boolean);

function outcome(text, tone = '') {
  banner('send-outcome', text);
  byId('send-outcome').className = tone;
}

function chooseType() {
  const starts = current.kind === 'start';
  const type = current.types.find(each => each.type === (starts ? field('type').value : current.run.type));
  const messages = Object.entries(type?.signals ?? {})
    .flatMap(([name, classes]) => classes.map(each => option(`${name} (${each})`, JSON.stringify([name, each]))));
  field('message').replaceChildren(...(starts ? [option('none', '')] : []), ...messages);
  byId('send-input-label').textContent = `Input as JSON (${type?.input})`;
  byId('send-submit').disabled = !type || !(starts || messages.length);
  outcome(!type ? 'This node lacks the code of the workflow. Use another node.'
    : byId('send-submit').disabled ? 'This node knows no signal of the workflow.' : '', 'bad');
  chooseMessage();
}

function chooseMessage() {
  byId('send-value').hidden = !field('message').value;
}

/** Each content gets one key, so that a second press after a timeout sends nothing twice. */
function renewKey() {
  current.idempotencyKey = 'dashboard-' + crypto.getRandomValues(new Uint32Array(3)).join('-');
}

export async function openDialog(kind, run) {
  try {
    current = { kind, run, types: await call('workflows/types') };
  } catch (error) {
    return banner('notice', error.message);
  }
  form.reset();
  renewKey();
  show('send-title', element('span', '', TITLES[kind] + (run ? ` to ${run.key}` : '')));
  byId('send-start').hidden = kind !== 'start';
  byId('send-name-label').textContent = kind === 'start' ? 'With the signal' : 'Name';
  byId('send-submit').textContent = kind === 'start' ? 'Start' : 'Send';
  field('type').replaceChildren(...current.types.map(({ type }) => option(type, type)));
  chooseType();
  byId('send').showModal();
}

/** The text goes into the body as it was typed, so that long numbers keep their digits. */
function body(names) {
  return '{' + names.filter(name => field(name).value.trim()).map(name => {
    requireJson(name, field(name).value);
    return `"${name}":${field(name).value}`;
  }).join(',') + '}';
}

async function submit() {
  const { kind, run, idempotencyKey } = current;
  const [name, valueType] = JSON.parse(field('message').value || '[]');
  if (kind === 'start') {
    const given = Object.fromEntries(['type', 'key', 'delay', 'startAt', 'deadline', 'ifClosed', 'queue', 'queueKey', 'priority']
      .map(each => [each, field(each).value]));
    const started = await call('workflows/start',
      { ...given, attribute: attributesOf(field('attribute').value), ...(name && { signal: name, valueType, idempotencyKey }) },
      'POST', body(name ? ['input', 'value'] : ['input']));
    if (!started.created && !name) return outcome('An execution with this key and input exists already.');
    location.hash = pageOf(given);
    return;
  }
  const sent = await call('workflows/' + kind, { type: run.type, key: run.key, name, valueType, idempotencyKey }, 'POST', body(['value']));
  if (kind === 'request') return outcome('Answer: ' + JSON.stringify(sent.answer, null, 2), 'good');
  byId('send').close();
  banner('notice', 'Signal: stored');
}

form.onsubmit = async event => {
  event.preventDefault();
  byId('send-submit').disabled = true;
  outcome('Waiting for the cluster…');
  await submit().catch(error => outcome(error.message, 'bad'));
  byId('send-submit').disabled = false;
  refresh();
};
form.oninput = renewKey;
field('type').onchange = chooseType;
field('message').onchange = chooseMessage;
byId('send-close').onclick = () => byId('send').close();
