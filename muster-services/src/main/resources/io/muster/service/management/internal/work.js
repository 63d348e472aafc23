// The waiting, running and failed work on the overview. The node keeps the trend, so it is there when the page opens.
import { chart } from './chart.js';
import { byId, state } from './common.js';

export function showWork(samples) {
  const clients = samples.at(-1)?.clients;
  byId('clients').textContent = clients ? `${clients} client${clients > 1 ? 's are' : ' is'} connected to this node.` : '';
  byId('work').hidden = !samples.length || !['workflows', 'entities'].some(name => state.node.services.includes(name));
  if (byId('work').hidden) return;
  // The node's clock may differ from the browser's.
  const offset = performance.now() - new Date(samples.at(-1).time);
  const at = sample => offset + new Date(sample.time).getTime();
  const minutes = Math.min(30, Math.max(1, Math.ceil((at(samples.at(-1)) - at(samples[0])) / 60_000)));
  for (const kind of ['waiting', 'running', 'failed']) {
    chart('work-' + kind, samples.map(sample => ({ at: at(sample), value: sample.counts[kind] })), '', minutes);
    byId(`work-${kind}-now`).textContent = samples.at(-1).counts[kind].toLocaleString();
  }
}
