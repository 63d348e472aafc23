// The dialog for a change that needs a few values.
import { banner, byId, element, refresh, requireJson } from './common.js';

function control({ name, value = '', hint = '', options, json }) {
  const made = options ? element('select', '', ...options.map(each => element('option', '', each)))
    : Object.assign(element(json ? 'textarea' : 'input', ''), { placeholder: hint, spellcheck: false });
  if (json) made.rows = Math.min(12, String(value).split('\n').length + 1);
  return Object.assign(made, { name, value: value || (options?.[0] ?? '') });
}

/** The text goes into the body as it was typed, so that long numbers keep their digits. */
export function inputBody(text) {
  if (!text) return undefined;
  requireJson('value', text);
  return `{"input":${text}}`;
}

/** Shows fields of the form { name, label, value, hint, options, json }, and stays open if submit fails. It may return { notice }. */
export function ask(title, action, fields, submit) {
  const controls = fields.map(control);
  byId('ask-title').textContent = title;
  byId('ask-submit').textContent = action;
  byId('ask-fields').replaceChildren(...fields.map((field, i) => element('label', field.json ? 'wide' : '', field.label, controls[i])));
  banner('ask-outcome', '');
  byId('ask-form').onsubmit = async event => {
    event.preventDefault();
    byId('ask-submit').disabled = true;
    try {
      const outcome = await submit(Object.fromEntries(controls.map(each => [each.name, each.value.trim()])));
      byId('ask').close();
      banner('notice', outcome?.notice ?? `${action}: done`);
    } catch (error) {
      banner('ask-outcome', error.message);
    }
    byId('ask-submit').disabled = false;
    refresh();
  };
  byId('ask').showModal();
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

byId('ask-close').onclick = () => byId('ask').close();
