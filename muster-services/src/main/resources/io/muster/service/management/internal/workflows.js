// The list of executions: counts, search, and actions on all that a filter selects.
import { PAGE, actions, badge, button, byId, call, element, pager, refresh, show, state, table, time } from './common.js';
import { repairs, stepsOfRetry } from './execution.js';
import { Selection, offerCauses } from './selection.js';
import { attributesOf, openDialog, pageOf } from './send.js';

const EFFECTS = {
  Retry: 'The steps that run again are listed below the first 20 executions.',
  Cancel: 'Their compensations run.',
  Terminate: 'They end without their compensations.',
};
const EXAMPLES = 100;
const PREVIEWS = 20;
const input = name => byId('workflow-' + name);
const selection = new Selection(run => `${run.type}/${run.key}`, ({ type, key, ...run }) => [...repairs({ type, key, ...run }),
  !['RUNNING', 'WAITING', 'PARKED'].includes(run.state) && ['Delete', 'workflows/delete', { type, key }, `Delete ${key}, so that its key is free?`]]);
let filter = read();
let job = null;

function read() {
  const instant = name => input(name).value && new Date(input(name).value).toISOString();
  return {
    type: input('type').value.trim(), state: input('state').value, attribute: attributesOf(input('attributes').value),
    since: instant('since'), before: instant('before'), cause: input('cause').value,
  };
}

function changeFilter() {
  // The list by key has no filter for attributes, times or causes.
  ['attributes', 'since', 'before', 'cause'].forEach(name => { input(name).disabled = !!input('prefix').value; });
  filter = read();
  state.after.workflows = '';
  if (!job?.changing) close();
  refresh();
}

function close() {
  if (job) job.stopped = true;
  job = null;
  byId('bulk').hidden = true;
}

function panel(...children) {
  show('bulk', ...children.filter(Boolean));
  byId('bulk').hidden = false;
}

const examples = sum => sum.examples.length > 0 && element('pre', '', sum.examples.join('\n'));
const buttons = (...all) => element('p', 'buttons', ...all.filter(Boolean));

/** Applies an action page by page until the search ends, a call fails or the operator stops it. */
async function walk(mine, dryRun, report) {
  const sum = { matched: 0, changed: 0, refused: 0, examples: [], cursor: '' };
  do {
    report(sum);
    try {
      const page = await call('workflows/apply',
        { ...mine.filter, action: mine.action, all: true, dryRun, after: sum.cursor, limit: dryRun ? 1000 : PAGE }, 'POST');
      ['matched', 'changed', 'refused'].forEach(name => { sum[name] += page[name]; });
      Object.assign(sum, { examples: [...sum.examples, ...page.examples].slice(0, EXAMPLES), cursor: page.cursor, done: !page.cursor });
    } catch (error) {
      if (error.status !== 429) return { ...sum, error: error.message };
      await new Promise(resume => setTimeout(resume, 1000));
    }
  } while (!sum.done && !mine.stopped);
  return sum;
}

/** Adds the steps that a retry runs again to an example. That is type/key, where both may have slashes, or a refusal. */
async function withSteps(example) {
  for (const { index } of /^MUSTER-\d{4} | is a failed child: /.test(example) ? [] : example.matchAll(/\//g)) {
    const lines = await stepsOfRetry({ type: example.slice(0, index), key: example.slice(index + 1) }).catch(() => null);
    if (lines) return [example, ...lines.length ? lines : ['no recorded step']].join('\n  ');
  }
  return example;
}

async function preview(action) {
  if (job?.changing) return;
  close();
  const mine = job = { action, filter };
  const sum = await walk(mine, true, ({ matched }) =>
    panel(element('div', '', `Dry run: ${matched} so far…`), buttons(button('Stop', '', close))));
  for (let i = 0; action === 'Retry' && !mine.stopped && i < Math.min(PREVIEWS, sum.examples.length); i++) {
    sum.examples[i] = await withSteps(sum.examples[i]);
  }
  if (mine.stopped) return;
  const everything = Object.values(mine.filter).every(value => !value.length);
  const confirmation = !sum.error && sum.matched > 0 && button(`${action} ${everything ? 'all ' : ''}${sum.matched}`, 'primary', () => apply(mine, sum.matched));
  // A new panel gets new buttons, which belong to this filter.
  show('bulk');
  panel(element('div', sum.error ? 'bad' : '', sum.error ?? `Dry run: ${action.toLowerCase()} applies to ${sum.matched} `
    + `${sum.matched === 1 ? 'execution' : 'executions'}. ${everything ? 'The filter is empty. ' : ''}${sum.matched ? EFFECTS[action] : ''}`),
  examples(sum), buttons(button('Close', '', close), confirmation));
}

async function apply(mine, expected) {
  mine.changing = true;
  const line = sum => `${mine.action}: ${sum.changed} changed, ${sum.refused} refused`;
  const sum = await walk(mine, false, soFar => panel(
    element('div', '', `${line(soFar)} of ${expected}…`, Object.assign(element('progress', ''), { max: expected, value: soFar.matched })),
    buttons(button('Stop after this page', '', () => { mine.stopped = true; }))));
  mine.changing = false;
  panel(element('div', sum.error ? 'bad' : '', `${line(sum)}. ${sum.error ?? (sum.done ? 'Done.' : 'Stopped.')}`),
    examples(sum), buttons(button('Close', '', close)));
  refresh();
}

function showCounts(counts) {
  const types = [...new Set(counts.map(count => count.type))];
  show('type-names', ...types.map(type => element('option', '', type)));
  show('workflow-counts', ...(types.length ? [] : [element('div', 'muted', 'There are no executions.')]),
    ...types.map(type => element('div', '', element('b', '', type), ...counts.filter(count => count.type === type).map(count => {
      const { className, textContent } = badge(count.state);
      return button(`${count.count.toLocaleString()} ${textContent}`, className, () => showMatching({ type, state: count.state }));
    }))));
}

function showCauses(problems) {
  const kinds = (filter.state ? [filter.state] : ['FAILED', 'PARKED']).map(each => each.toLowerCase() + '-work');
  offerCauses('workflow-cause', problems.filter(({ kind, subject }) => kinds.includes(kind) && [subject, ''].includes(filter.type)), filter.cause);
}

/** Opens this view with a filter. An attribute is one name=value, which may contain commas. */
export function showMatching({ type = '', state: wanted = '', attribute = '', cause = '' }) {
  byId('workflow-filter').reset();
  input('type').value = type;
  input('state').value = wanted;
  input('attributes').value = attribute;
  offerCauses('workflow-cause', [], cause);
  changeFilter();
  filter.attribute = attribute ? [attribute] : [];
  location.hash = '#/workflows';
}

export async function workflows() {
  const prefix = input('prefix').value;
  const paging = { after: state.after.workflows ?? '', limit: PAGE };
  show('workflow-start', actions(button('Start…', '', () => openDialog('start'))));
  show('bulk-actions', actions(...(prefix ? [] : Object.keys(EFFECTS).map(action => button(action + ' matching…', '', () => preview(action))))));
  const [page] = await Promise.all([
    prefix ? call('workflows', { type: filter.type, state: filter.state, prefix, ...paging }) : call('workflows/search', { ...filter, ...paging }),
    call('workflows/counts').then(showCounts), call('problems').then(showCauses)]).catch(error => { if (error.status === 400) show('executions'); throw error; });
  const boxes = selection.column(page.executions);
  show('execution-selection', selection.bar());
  show('executions', table(page.executions, page.cursor ? 'No execution on this page matches.' : 'No execution matches.', {
    ...boxes,
    Type: run => run.type,
    Key: run => Object.assign(element('a', 'link', run.key), { href: pageOf(run) }),
    State: run => badge(run.state),
    Steps: run => run.steps,
    Started: run => time(run.started),
    Detail: run => run.failure || run.waitingFor || run.status,
    '': run => actions(...repairs(run)),
  }), pager('workflows', page.cursor));
}

byId('workflow-filter').onchange = changeFilter;
byId('workflow-filter').onsubmit = event => event.preventDefault();
