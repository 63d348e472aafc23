// Actions on the executions or jobs that a filter selects. A confirmation sends the targets that its dry run has counted.
import { changeInTurn } from './changes.js';
import { PAGE, banner, button, byId, call, element, isJob, refresh, show } from './common.js';
import { stepsOfRetry } from './execution.js';

const EFFECTS = {
  Retry: 'The steps that run again are listed below the first 20 executions.',
  Cancel: 'Their compensations run.',
  Terminate: 'They end without their compensations.',
};
const EXAMPLES = 100;
const PREVIEWS = 20;
const TARGETS_MAX = 100_000;
let current = null;
let panelId = 'bulk';

function close() {
  if (current) current.stopped = true;
  current = null;
  byId(panelId).hidden = true;
}

/** Ends a dry run whose filter has changed. A change that has begun goes on. */
export function closePreview() {
  if (!current?.changing) close();
}

function panel(...children) {
  show(panelId, ...children.filter(Boolean));
  byId(panelId).hidden = false;
}

const buttons = (...all) => element('p', 'buttons', ...all.filter(Boolean));
const nameOf = ({ type, key }) => `${type}/${key}`;

function list(lines, all) {
  const shown = lines.slice(0, EXAMPLES);
  return shown.length > 0 && element('pre', '', [...shown, ...all > shown.length ? [`and ${all - shown.length} more`] : []].join('\n'));
}

/** Collects the targets page by page, until the search ends or the operator stops it. */
async function count(mine) {
  const found = { targets: [], refused: 0, refusals: [], cursor: '' };
  for (let more = true; more && !mine.stopped && found.targets.length < TARGETS_MAX;) {
    panel(element('div', '', `Dry run: ${found.targets.length} so far…`), buttons(button('Stop', '', close)));
    try {
      const page = await call('workflows/apply', { ...mine.parameters, all: true, dryRun: true, after: found.cursor, limit: 1000 }, 'POST');
      const names = new Set(page.targets.map(nameOf));
      found.targets.push(...page.targets);
      found.refusals = [...found.refusals, ...page.examples.filter(example => !names.has(example))].slice(0, EXAMPLES);
      found.refused += page.refused;
      more = found.cursor = page.cursor;
    } catch (error) {
      if (error.status !== 429) return { ...found, error };
      await new Promise(resume => setTimeout(resume, 1000));
    }
  }
  return found;
}

async function withSteps({ type, key }) {
  const lines = await stepsOfRetry({ type, key }).catch(error => [error.message]);
  return [nameOf({ type, key }), ...lines.length ? lines : ['no recorded step']].join('\n  ');
}

/** Shows a dry run in the element with an id, and offers to apply the action. */
export async function preview(id, action, filter) {
  if (current?.changing) return banner('notice', 'Another action on matching executions is still running.');
  close();
  panelId = id;
  const mine = current = { action, parameters: { ...filter, action } };
  const jobs = isJob(filter.type);
  const { targets, refused, refusals, cursor, error } = await count(mine);
  const lines = targets.slice(0, EXAMPLES).map(nameOf);
  for (let i = 0; action === 'Retry' && !jobs && !error && !mine.stopped && i < Math.min(PREVIEWS, lines.length); i++) {
    lines[i] = await withSteps(targets[i]);
  }
  if (mine.stopped) return;
  // A new panel gets new buttons, which belong to these targets.
  show(panelId);
  if (error) return panel(element('div', 'bad', `The dry run has failed, and has changed nothing. ${error.message}`), buttons(button('Close', '', close)));
  const everything = Object.values(filter).every(value => !value.length);
  const { length } = targets;
  panel(
    element('div', '', [
      `Dry run: ${action.toLowerCase()} applies to ${length} ${jobs ? 'job' : 'execution'}${length === 1 ? '' : 's'}.`,
      cursor && 'More may match; repeat the action for those.', everything && 'The filter is empty.', length && !jobs && EFFECTS[action],
    ].filter(Boolean).join(' ')),
    list(lines, length),
    refused > 0 && element('div', '', `It leaves out ${refused}:`), list(refusals, refused),
    // The oldest come first, so that a parent is cancelled before its child.
    buttons(button('Close', '', close), length > 0 && button(`${action} ${everything ? 'all ' : ''}${length}`, 'primary', () => apply(mine, targets.toReversed()))));
  byId(panelId).focus();
}

async function apply(mine, targets) {
  if (mine.changing) return;
  mine.changing = true;
  const sum = { changed: 0, refused: 0, gone: 0, refusals: [] };
  const line = () => `${mine.action}: ${sum.changed} changed, ${sum.refused} refused${sum.gone ? `, ${sum.gone} no longer matched` : ''}`;
  let ending = null;
  for (let from = 0; from < targets.length && !ending; from += PAGE) {
    panel(element('div', '', `${line()} of ${targets.length}…`, Object.assign(element('progress', ''), { max: targets.length, value: from })),
      buttons(button('Stop after this page', '', () => { mine.stopped = true; })));
    const part = targets.slice(from, from + PAGE);
    const outcome = await changeInTurn({
      label: mine.action, subject: `${part.length} of ${targets.length}, after ${sum.changed} had changed`,
      path: 'workflows/apply', parameters: mine.parameters, body: JSON.stringify({ targets: part }),
    }, () => mine.stopped);
    if (outcome?.answer) {
      const { matched, changed, refused, examples } = outcome.answer;
      Object.assign(sum, {
        changed: sum.changed + changed, refused: sum.refused + refused, gone: sum.gone + part.length - matched,
        refusals: [...sum.refusals, ...examples].slice(0, EXAMPLES),
      });
    } else if (outcome?.kind === 'unknown') {
      sum.changed += outcome.error.changed ?? 0;
      ending = `Up to ${outcome.error.unknown ?? part.length} more may have changed. ${outcome.reason}`;
    } else {
      ending = outcome ? `The rest is unchanged. ${outcome.reason}` : 'Stopped.';
    }
  }
  mine.changing = false;
  panel(element('div', ending && !mine.stopped ? 'bad' : '', `${line()}. ${ending ?? (sum.changed ? 'Done.' : 'Nothing has changed.')}`),
    list(sum.refusals, sum.refused), buttons(button('Close', '', close)));
  byId(panelId).focus();
  refresh();
}
