// Downloads an export, and shows its progress above every view.
import { button, byId, element, send } from './common.js';
import { ask } from './form.js';

let running = null;

/** Checks the last line of an export, which states its number of entries. Returns a remark for the user. */
function check(lines, tail) {
  const last = JSON.parse(/\n({"(?:end|error)":.*})\n$/.exec(tail)?.[1] ?? '{}');
  if (last.end?.entries !== lines - 2) throw new Error(last.error ?? 'the download broke off');
  return last.end.notShown ? `; ${last.end.notShown} keys and values are not shown, because this node does not know their classes` : '';
}

async function receive(response, report) {
  const reader = response.body.getReader();
  const parts = [];
  let head = '';
  let total = 0;
  let lines = 0;
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    // The browser may keep a blob on disk.
    parts.push(new Blob([chunk.value]));
    if (!lines) {
      head += new TextDecoder().decode(chunk.value);
      total = Number(/"entries":(\d+)}}\n/.exec(head)?.[1] ?? -2) + 2;
    }
    for (let at = chunk.value.indexOf(10); at >= 0; at = chunk.value.indexOf(10, at + 1)) lines++;
    if (total) report(Math.min(1, lines / total));
  }
  const file = new Blob(parts, { type: response.headers.get('Content-Type') });
  return { file, remark: check(lines, await file.slice(-8192).text()) };
}

async function download(name, parameters) {
  running = new AbortController();
  const text = element('div', '', `Exporting ${name}…`);
  const bar = element('progress', '');
  const stop = element('p', 'buttons', button('Stop', '', () => running.abort()));
  byId('bean-export').replaceChildren(text, bar, stop);
  byId('bean-export').hidden = false;
  try {
    const { file, remark } = await receive(await send('export', parameters, 'POST', undefined, running.signal), share => {
      bar.value = share;
      text.textContent = `Exporting ${name}: ${Math.floor(100 * share)}%`;
    });
    const href = URL.createObjectURL(file);
    Object.assign(element('a', ''), { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
    text.textContent = `Exported ${name}: ${file.size.toLocaleString()} bytes${remark}`;
  } catch (error) {
    text.textContent = `${name} was not exported: ${running.signal.aborted ? 'stopped' : error.message}`;
    bar.remove();
  }
  stop.remove();
  running = null;
}

export function askExport(name, parameters) {
  ask(`Export ${name}`, 'Export', [{ name: 'values', label: 'Sensitive values', options: ['masked', 'unmasked'] }], ({ values }) => {
    if (running) throw new Error('Another export is running. Wait for its end, or stop it.');
    download(name + '.jsonl', { ...parameters, unmasked: values === 'unmasked' });
  });
}

document.querySelectorAll('.export-all').forEach(each => { each.onclick = () => askExport('all-data', {}); });
addEventListener('hashchange', () => { byId('bean-export').hidden = !running; });
