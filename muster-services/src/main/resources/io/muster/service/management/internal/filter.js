// The forms that filter lists. The form itself is the filter, so an action cannot use other values than those on the screen.
import { byId, element, refresh, show, state } from './common.js';

/** Splits at the commas that a further name follows, so that a value may contain others. */
export const attributesOf = text => text.split(/,\s*(?=[\p{L}\p{N}._-]+\s*=)/u).map(pair => pair.trim().replace(/\s*=\s*/, '=')).filter(Boolean);

/** Replaces the options of a select element, and keeps the chosen one. */
export function offer(id, values, label = value => value) {
  const chosen = byId(id).value;
  show(id, ...['', ...new Set([...values, chosen].filter(Boolean).sort())]
    .map(value => Object.assign(element('option', '', label(value) || 'Any'), { value })));
  byId(id).value = chosen;
}

/** The form with the id PREFIX-filter, whose fields have the ids PREFIX-NAME. Its values outlast a reload. */
export class Filter {
  #prefix;
  #list;
  #onChange;
  #whole = '';
  #applied;

  /** `list` names the page in state.after that a change resets. */
  constructor(prefix, list, onChange = () => {}) {
    this.#prefix = prefix;
    this.#list = list;
    this.#onChange = onChange;
    this.#fill(JSON.parse(sessionStorage.getItem('muster-filter-' + prefix) ?? '{}'));
    this.#applied = JSON.stringify(this.#texts());
    const form = byId(prefix + '-filter');
    form.oninput = form.onchange = () => this.#changed();
    form.onsubmit = event => event.preventDefault();
  }

  #fields() {
    return [...byId(this.#prefix + '-filter').elements].map(field => [field.id.slice(this.#prefix.length + 1), field]);
  }

  #texts() {
    return Object.fromEntries(this.#fields().map(([name, field]) => [name, field.value]));
  }

  #fill(values) {
    this.#whole = values.whole ?? '';
    for (const [name, field] of this.#fields()) {
      const value = values[name] ?? '';
      if (field.options && ![...field.options].some(option => option.value === value)) field.append(Object.assign(element('option', '', value || 'Any'), { value }));
      field.value = value;
    }
  }

  #changed() {
    const texts = this.#texts();
    // Leaving a field reports its change once more, which must not close a preview.
    if (JSON.stringify(texts) === this.#applied) return;
    this.#applied = JSON.stringify(texts);
    sessionStorage.setItem('muster-filter-' + this.#prefix, JSON.stringify({ ...texts, whole: this.#whole }));
    state.after[this.#list] = '';
    this.#onChange();
    refresh();
  }

  /** Sets all fields. `attribute` is one name=value, which may contain commas. */
  set({ attribute = '', ...values }) {
    this.#fill({ ...values, attributes: attribute, whole: attribute });
    this.#changed();
  }

  /** Returns the values as parameters of a request. */
  read() {
    return Object.fromEntries(this.#fields().map(([name, { type, value }]) => {
      if (name === 'attributes') return ['attribute', value && value === this.#whole ? [value] : attributesOf(value)];
      return [name, type === 'datetime-local' ? value && new Date(value).toISOString() : type === 'select-one' ? value : value.trim()];
    }));
  }
}
