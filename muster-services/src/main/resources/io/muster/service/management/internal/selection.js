// What lists of failures share: the choice of a cause, and actions on the selected rows.
import { actions, banner, button, byId, call, element, refresh, show, state } from './common.js';

export const OTHER_CAUSES = 'not examined';
const QUESTIONS = 5;

/** Offers the causes of some problems in a select element, and keeps the chosen one. */
export function offerCauses(id, problems, chosen) {
  const causes = new Set([...problems.map(problem => problem.cause), chosen]);
  ['', OTHER_CAUSES].forEach(each => causes.delete(each));
  show(id, ...['', ...[...causes].sort()].map(value => Object.assign(element('option', '', value || 'Any'), { value })));
  byId(id).value = chosen;
}

/** Sends a change, and waits while the node limits the rate of changes. Returns the refusal, or null. */
async function change(path, parameters, stopped) {
  while (!stopped()) {
    const error = await call(path, parameters, 'POST').then(() => null, failure => failure);
    if (error?.status !== 429) return error;
    await new Promise(resume => setTimeout(resume, 1000));
  }
  return new Error('stopped');
}

/** The selected rows of the shown page. Each row offers actions in the form that `actions` takes. */
export class Selection {
  #chosen = new Set();
  #rows = [];
  #running = null;

  constructor(idOf, offers) {
    this.idOf = idOf;
    this.offers = offers;
  }

  /** Takes the rows that are shown now, and returns the column of check boxes. */
  column(rows) {
    this.#rows = rows;
    this.#chosen = new Set(rows.map(this.idOf).filter(id => this.#chosen.has(id)));
    return state.node.admin ? { ' ': row => this.#box('Select ' + this.idOf(row), this.#chosen.has(this.idOf(row)), () => [row]) } : {};
  }

  /** Returns the box that selects the page, and a button for each action that a selected row offers. */
  bar() {
    if (!state.node.admin || !this.#rows.length) return element('div', '');
    const labels = new Set(this.#offered().map(([label]) => label));
    return element('div', 'selection',
      element('label', 'muted', this.#box('Select all', this.#chosen.size === this.#rows.length, () => this.#rows),
        this.#chosen.size ? ` ${this.#chosen.size} selected` : ' Select all on this page'),
      this.#running ? actions(button('Stop', '', () => { if (this.#running) this.#running.stopped = true; }))
        : actions(...[...labels].map(label => button(label + ' selected…', '', () => this.#apply(label)))));
  }

  #box(ariaLabel, checked, rows) {
    return Object.assign(element('input', ''), { type: 'checkbox', ariaLabel, defaultChecked: checked, onchange: ({ target }) => {
      rows().forEach(row => this.#chosen[target.checked ? 'add' : 'delete'](this.idOf(row)));
      refresh();
    } });
  }

  #offered() {
    return this.#rows.filter(row => this.#chosen.has(this.idOf(row))).flatMap(this.offers).filter(Boolean);
  }

  async #apply(label) {
    if (this.#running) return;
    const changes = this.#offered().filter(([each]) => each === label);
    const mine = this.#running = { stopped: false };
    const questions = await Promise.all(changes.slice(0, QUESTIONS).map(([, , , question]) =>
      typeof question === 'function' ? question().catch(error => error.message) : question));
    if (confirm([`${label} ${changes.length} of the selected rows?`, ...new Set(questions.filter(Boolean))].join('\n\n'))) {
      const refusals = [];
      let done = 0;
      for (const [, path, parameters] of changes) {
        banner('notice', `${label}: ${done} of ${changes.length}…`);
        const error = await change(path, parameters, () => mine.stopped);
        if (error && mine.stopped) break;
        if (error) refusals.push(error.message); else done++;
        // Only a refusal concerns one row. Any other failure would also hit the next.
        if (error && ![404, 409, 410].includes(error.status)) break;
      }
      banner('notice', `${label}: ${done} of ${changes.length} done${refusals.length ? `, ${refusals.length} failed. ${refusals.at(-1)}` : ''}`);
      this.#chosen.clear();
    }
    this.#running = null;
    refresh();
  }
}
