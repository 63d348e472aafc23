// The dialogs for changes that need a few values.
import { describe } from './changes.js';
import { banner, byId, element, refresh, requireJson } from './common.js';

/** Each opening of a dialog, by the dialog's id. The elements are shared, so an answer must check that they are still its own. */
const openings = new Map();

function control({ name, value = '', hint = '', options, json, readOnly = false }) {
  const made = options ? element('select', '', ...options.map(each => element('option', '', each)))
    : Object.assign(element(json ? 'textarea' : 'input', ''), { placeholder: hint, spellcheck: false, readOnly });
  if (json) made.rows = Math.min(12, String(value).split('\n').length + 1);
  return Object.assign(made, { name, value: value || (options?.[0] ?? '') });
}

/** The text goes into the body as it was typed, so that long numbers keep their digits. */
export function inputBody(text) {
  if (!text) return undefined;
  requireJson('value', text);
  return `{"input":${text}}`;
}

/** Returns whether a dialog is open. One that has waited for its data must not replace it. */
export const isAsking = () => !!document.querySelector('dialog[open]');

/**
 * Opens the dialog with an id. `submit` returns the outcome of its change, or nothing, and throws for bad input. The dialog
 * closes once the change is done, unless the outcome has `stays`. If it is still open then, the outcome's `next` runs.
 */
export function open(id, label, submit) {
  const mine = {};
  const say = (text, tone = '') => {
    banner(id + '-outcome', text);
    byId(id + '-outcome').className = tone;
  };
  openings.set(id, mine);
  say('');
  byId(id + '-submit').textContent = label;
  byId(id + '-submit').disabled = false;
  byId(id + '-form').onsubmit = async event => {
    event.preventDefault();
    if (mine.waits) return;
    mine.waits = true;
    say('Waiting for the answer…');
    const outcome = await submit().catch(error => ({ kind: 'refused', reason: error.message }));
    mine.waits = false;
    const own = openings.get(id) === mine && byId(id).open;
    const text = outcome ? describe(label, outcome) : '';
    if (own && outcome && (outcome.kind !== 'done' || outcome.stays)) {
      say(text, { done: 'good', nothing: '' }[outcome.kind] ?? 'bad');
    } else {
      if (own) byId(id).close();
      banner('notice', text);
    }
    if (own) outcome?.next?.();
    refresh();
  };
  byId(id + '-close').onclick = () => byId(id).close();
  byId(id).showModal();
}

/** Opens a dialog with fields of the form { name, label, value, hint, options, json, readOnly }. `submit` gets their values. */
export function ask(title, label, fields, submit) {
  if (isAsking()) return;
  const controls = fields.map(control);
  byId('ask-title').textContent = title;
  byId('ask-fields').replaceChildren(...fields.map((field, i) => element('label', field.json ? 'wide' : '', field.label, controls[i])));
  open('ask', label, async () => submit(Object.fromEntries(controls.map(each => [each.name, each.value.trim()]))));
}

/** Returns the values that differ from those shown, so that a change keeps what others have set meanwhile. */
export function changes(fields, values) {
  return Object.fromEntries(fields.filter(({ name, value }) => values[name] !== String(value ?? ''))
    .map(({ name, cleared }) => [name, values[name] || (cleared ?? '')]));
}

export const QUEUE_FIELDS = [
  { name: 'queue', label: 'Queue', hint: 'the declared one' },
  { name: 'queueKey', label: 'Queue key', hint: 'a tenant' },
  { name: 'priority', label: 'Priority', hint: '0' },
];
