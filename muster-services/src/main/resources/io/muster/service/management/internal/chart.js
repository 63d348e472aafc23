// A line chart with its latest value.
import { byId, show } from './common.js';

function shape(tag, attributes, ...children) {
  const made = document.createElementNS('http://www.w3.org/2000/svg', tag);
  Object.entries(attributes).forEach(([name, value]) => made.setAttribute(name, value));
  made.append(...children);
  return made;
}

/** Draws points, whose `at` is a value of performance.now(), over the last minutes. */
export function chart(id, points, unit, minutes = 1) {
  const format = value => value.toLocaleString([], { maximumSignificantDigits: 3 }) + unit;
  const most = Math.max(1, ...points.map(point => point.value));
  const step = 10 ** Math.floor(Math.log10(most));
  const top = Math.ceil(most / step) * step;
  const now = performance.now();
  const x = at => Math.max(52, 590 - (now - at) / 60_000 / minutes * 538).toFixed(1);
  const y = value => (118 - value / top * 110).toFixed(1);
  const line = points.map(point => x(point.at) + ',' + y(point.value)).join(' ');
  show(id, shape('svg', { viewBox: '0 0 592 138', role: 'img', 'aria-label': `${id} in the last ${minutes} min` },
    ...[0, top / 2, top].flatMap(value => [
      shape('line', { x1: 52, x2: 590, y1: y(value), y2: y(value) }),
      shape('text', { x: 44, y: +y(value) + 4, 'text-anchor': 'end' }, format(value))]),
    shape('text', { x: 52, y: 135 }, minutes + ' min ago'),
    shape('text', { x: 590, y: 135, 'text-anchor': 'end' }, 'now'),
    shape('polygon', { points: points.length ? `${x(points[0].at)},118 ${line} ${x(points.at(-1).at)},118` : '' }),
    shape('polyline', { points: line })));
  const last = points.at(-1);
  byId(id + '-now').textContent = last && now - last.at < 3000 ? format(last.value) : '–';
}
