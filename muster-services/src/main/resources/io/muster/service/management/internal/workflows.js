// The list of the executions of workflows, with their counts and a search.
import { closePreview, preview } from './bulk.js';
import { actions } from './changes.js';
import { PAGE, badge, banner, button, byId, call, element, isJob, pager, show, state, table, time } from './common.js';
import { deletion, repairs } from './execution.js';
import { Filter } from './filter.js';
import { Selection, offerCauses } from './selection.js';
import { openDialog, pageOf } from './send.js';

const selection = new Selection(run => `${run.type}/${run.key}`, run => [...repairs(run), deletion(run)]);
const filter = new Filter('workflow', 'workflows', closePreview);

function showCounts(counts) {
  const types = [...new Set(counts.map(count => count.type))].filter(type => !isJob(type));
  show('type-names', ...types.map(type => element('option', '', type)));
  show('workflow-counts', ...(types.length ? [] : [element('div', 'muted', 'There are no executions.')]),
    ...types.map(type => element('div', '', element('b', '', type), ...counts.filter(count => count.type === type).map(count => {
      const { className, textContent } = badge(count.state);
      return button(`${count.count.toLocaleString()} ${textContent}`, className, () => showMatching({ type, state: count.state }));
    }))));
}

function showCauses(problems) {
  const { type, state: wanted } = filter.read();
  const kinds = (wanted ? [wanted] : ['FAILED', 'PARKED']).map(each => each.toLowerCase() + '-work');
  offerCauses('workflow-cause', problems.filter(({ kind, subject }) => kinds.includes(kind) && (type ? subject === type : !isJob(subject))));
}

/** Opens this view with a filter of the form { type, state, attribute, cause }. */
export function showMatching(wanted) {
  filter.set(wanted);
  location.hash = '#/workflows';
}

/** Jobs have their own view, so only a job's type selects them here. */
function selected() {
  const { prefix, ...rest } = filter.read();
  return { prefix, search: { ...rest, withoutJobs: !rest.type } };
}

function previewMatching(action) {
  const { prefix, search } = selected();
  if (prefix) banner('notice', `"${action} matching" takes no start of a key. Select the rows instead.`);
  else preview('bulk', action, search);
}

export async function workflows() {
  const { prefix, search } = selected();
  const paging = { after: state.after.workflows ?? '', limit: PAGE };
  // The list by key has no filter for attributes, times or causes.
  ['attributes', 'since', 'before', 'cause'].forEach(name => { byId('workflow-' + name).disabled = !!prefix; });
  show('workflow-start', actions(button('Start…', '', () => openDialog('start'))));
  show('bulk-actions', actions(...['Retry', 'Cancel', 'Terminate'].map(action => !prefix && button(action + ' matching…', '', () => previewMatching(action)))));
  const [page] = await Promise.all([
    prefix ? call('workflows', { type: search.type, state: search.state, prefix, ...paging }) : call('workflows/search', { ...search, ...paging }),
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
