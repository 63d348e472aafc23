// What lists of failures share: the choice of a cause, and actions on the selected rows.
import { actions, changeInTurn } from './changes.js';
import { banner, button, element, refresh, state } from './common.js';
import { offer } from './filter.js';

export const OTHER_CAUSES = 'not examined';
const QUESTIONS = 5;

/** Offers the causes of some problems in a select element, and keeps the chosen one. */
export function offerCauses(id, problems) {
  offer(id, problems.map(problem => problem.cause).filter(cause => cause !== OTHER_CAUSES));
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
      const counts = { done: 0, nothing: 0, refused: 0, unknown: 0 };
      let reason = '';
      for (const [, path, parameters] of changes) {
        banner('notice', `${label}: ${counts.done} of ${changes.length}…`);
        const outcome = await changeInTurn({ label, path, parameters }, () => mine.stopped);
        if (!outcome) break;
        counts[outcome.kind]++;
        reason = outcome.answer ? reason : outcome.reason;
        // Only these refusals concern one row. Any other failure would also hit the next.
        if (!outcome.answer && ![404, 409, 410].includes(outcome.error?.status)) break;
      }
      banner('notice', [
        `${label}: ${counts.done} of ${changes.length} done`, counts.nothing && `${counts.nothing} with nothing to do`,
        counts.refused && `${counts.refused} refused`, counts.unknown && `${counts.unknown} more may have changed`,
      ].filter(Boolean).join(', ') + (reason && '. ' + reason));
      this.#chosen.clear();
    }
    this.#running = null;
    refresh();
  }
}
