// What all views use. Values reach the page only as text nodes; the Content-Security-Policy forbids parsing markup.
export const PAGE = 100;
const INLINE = 120;
const TONES = {
  accent: ['leader', 'running', 'change', 'backfilling', 'switching', 'manual', 'read'],
  good: ['ready', 'in sync', 'ok', 'completed', 'active', 'settled', 'leads nothing', 'drained'],
  warn: ['lagging', 'waiting', 'retrying', 'pending', 'paused', 'skipped', 'candidate', 'not ready', 'gap',
    'draining', 'unavailable', 'standby', 'not in force', 'may differ', 'no answer'],
  bad: ['unreachable', 'failed', 'lost', 'parked', 'terminated', 'timed out', 'no leader', 'dead', 'disabled',
    'unattended', 'failing', 'undeclared', 'no code', 'trial failed'],
};
export const state = { node: null, minority: false, samples: [], events: [], after: {}, schedule: null, changes: 0, draw: null };
export const byId = id => document.getElementById(id);

export function element(tag, className, ...children) {
  const made = document.createElement(tag);
  made.className = className;
  made.append(...children.map(child => child?.rawJSON ?? child ?? '–'));
  return made;
}

export function badge(value) {
  const word = value.toLowerCase().replace('_', ' ');
  return element('span', 'badge ' + (Object.keys(TONES).find(tone => TONES[tone].includes(word)) ?? ''), word);
}

export function time(text) {
  if (!text) return null;
  const date = new Date(text);
  const today = date.toDateString() === new Date().toDateString();
  return element('time', '', today ? date.toLocaleTimeString([], { hour12: false }) : date.toLocaleString());
}

/** Shows a value as JSON. A long one can be expanded. */
export function json(value) {
  const text = JSON.stringify(value);
  if (text.length <= INLINE) return element('code', '', text);
  return element('details', '', element('summary', '', element('code', '', text)), element('pre', '', JSON.stringify(value, null, 2)));
}

/** Shows a key as the look-up takes it, which is without quotes for a text. */
export const key = value => typeof value === 'string' && value ? element('code', '', value) : json(value);

export function button(label, className, onclick) {
  return Object.assign(element('button', className, label), { type: 'button', onclick });
}

export function link(label, select) {
  return button(label, 'link', () => { select(); refresh(); });
}

/** Keeps unchanged children, so that a refresh takes neither the focus nor a selection. */
export function show(id, ...children) {
  const old = [...byId(id).childNodes];
  const focused = document.activeElement;
  old.slice(children.length).forEach(child => child.remove());
  children.forEach((child, i) => {
    if (!old[i]) byId(id).append(child);
    else if (!child.isEqualNode(old[i])) old[i].replaceWith(child);
  });
  if (focused.isConnected) return;
  // The focus returns only to the same control of the same row, so that Enter cannot reach another one.
  const same = [...byId(id).querySelectorAll(focused.tagName)].filter(each => each.isEqualNode(focused) || (each.ariaLabel && each.ariaLabel === focused.ariaLabel));
  if (same.length === 1) same[0].focus({ preventScroll: true });
}

export function table(rows, empty, columns) {
  if (!rows.length) return element('p', 'muted', empty);
  const head = element('tr', '', ...Object.keys(columns).map(name => element('th', '', name)));
  const body = rows.map(row => element('tr', '', ...Object.values(columns).map(cell => element('td', '', cell(row)))));
  return element('table', '', element('thead', '', head), element('tbody', '', ...body));
}

export function pager(view, next) {
  const turn = after => () => { state.after[view] = after; refresh(); };
  return element('p', 'actions',
    state.after[view] ? button('First page', '', turn('')) : '',
    next ? Object.assign(button('Next page', '', turn(next)), { value: next }) : '');
}

/** Returns the remark below a list that has been cut at a size, or nothing if it is shorter. */
export const cutAt = (rows, size, remark) => rows.length >= size ? [element('p', 'muted', remark)] : [];

/** Returns whether the caller's role and the node's configuration allow the change with a route. */
export const may = path => !!state.node?.changes.includes(path);

/**
 * Returns a function that fills an element on request, and states when. It drops the result of an earlier request. For a
 * failure of the cluster, it adds the advice that a function gives.
 */
export function loader(id, advice = () => '') {
  let requests = 0;
  return async draw => {
    const mine = ++requests;
    const drawn = await draw().then(children => {
      const stamp = element('p', 'muted read', 'Read at ', time(Date.now()));
      stamp.dataset.read = Date.now();
      return [...children, stamp];
    }, error => [element('p', 'cause', error.message, error.status < 500 ? '' : advice())]);
    if (mine === requests) byId(id).replaceChildren(...drawn);
  };
}

/** Returns the advice of a loader for a view whose check box selects the local replica. */
export const offerLocal = id => () => byId(id).checked ? '' : ' Without a quorum, select "This node\'s copy".';

export const isJob = type => type.startsWith('job:');

export const fact = (name, value) => element('div', '', element('small', '', name), value);

/** Keeps numbers that a JavaScript number would change: fencing tokens, and those in the values of workflows. */
function exact(key, value, context) {
  if (typeof value !== 'number' || !context?.source || context.source === String(value)) return value;
  return JSON.rawJSON(context.source);
}

/**
 * Sends a request. A parameter whose value is an array is repeated; the body is JSON text. A signal replaces the timeout.
 * An error has the members of the node's answer. Its outcome is DEFINITE only if the request has had no effect.
 */
export async function send(path, parameters = {}, method = 'GET', body = undefined, signal = undefined, headers = {}) {
  const token = sessionStorage.getItem('muster-token');
  // A read ends on the node before it does here, so that the node can give its reason.
  const query = Object.entries({ ...(method === 'GET' && { timeout: '8s' }), ...parameters })
    .flatMap(([name, value]) => [value].flat().map(each => [name, each]));
  const response = await fetch(path + '?' + new URLSearchParams(query), {
    method,
    body,
    headers: {
      'Muster-Request': 'dashboard',
      ...headers,
      ...(token && { Authorization: 'Bearer ' + token }),
      ...(body && { 'Content-Type': 'application/json' }),
    },
    signal: signal ?? AbortSignal.timeout(method === 'GET' ? 10_000 : 40_000),
  }).catch(error => {
    throw new Error(error.name === 'TimeoutError' ? 'The node has not answered in time.' : 'The connection to the node has failed.');
  });
  if (response.ok) return response;
  const { status } = response;
  const failure = await response.json().catch(() => null);
  throw Object.assign(new Error('HTTP ' + status), { outcome: status < 500 ? 'DEFINITE' : 'UNKNOWN' }, failure, { status });
}

/** Like send, and returns the parsed body. A list that the node has stopped searching gets the member `after`. */
export async function call(...request) {
  const response = await send(...request);
  const body = await response.text().then(text => JSON.parse(text, exact)).catch(() => null);
  if (!body) throw new Error('The answer of the node is incomplete.');
  if (request[0] === 'node') state.minority = response.headers.has('Muster-Minority');
  if (response.headers.has('Muster-After')) body.after = decodeURIComponent(response.headers.get('Muster-After'));
  return body;
}

export function banner(id, text) {
  byId(id).textContent = text;
  byId(id).hidden = !text;
}

// One refresh runs at a time, so that an old response cannot replace a newer one. At most one more waits for it.
let drawing = Promise.resolve();
let waiting = false;
export function refresh() {
  if (!waiting) drawing = drawing.then(() => { waiting = false; return state.draw(); });
  waiting = true;
  return drawing;
}

/** Throws unless a text is JSON. Only plain text gets the advice to use quotes. */
export function requireJson(name, text) {
  try {
    JSON.parse(text);
  } catch (error) {
    throw new Error(`The ${name} is no JSON${/[{}[\]"]/.test(text) ? '' : '; a string needs quotes'}. ${error.message}`);
  }
}
