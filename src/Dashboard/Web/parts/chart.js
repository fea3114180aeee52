// Charts of one series: a large one with axes, and a small one for a row.
import { changed } from '../lib/live.js';
import { latest, outline, peak, roundUp, thinned } from '../lib/series.js';
import { h } from '../lib/view.js';
import { percent } from '../lib/words.js';

const sparkPoints = 60;

/** The chart under the pointer, and the pointer's position as a share of its width. */
let pointer = null;

/** `more` are further lines as [class, values]. */
export function plot(values, top, more = []) {
    const { line, area } = outline(values, top);
    return h('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': 'true' },
        h('path.area', { d: area }), h('path.line', { d: line }),
        more.map(([kind, others]) => h('path.line', { class: kind, d: outline(others, top).line })));
}

const before = seconds => seconds < 60 ? `${Math.round(seconds)} s ago`
    : `${Number((seconds / 60).toFixed(seconds < 600 ? 1 : 0))} min ago`;

/**
 * chart({ name, values, period, format })
 *   period  the seconds that the values cover
 *   top     the top of the axis. Without it the axis fits the values, is round in `base`, and is at least `minTop`.
 *   limit   is drawn as a line
 *   note    follows the present value, as in "of 2 GiB"
 */
export function chart({ name, values, period, format, top: given, base, minTop = 1, limit, note }) {
    const top = given || roundUp(Math.max(peak(values), limit || 0, minTop), base);
    const at = pointer?.name === name ? Math.round(pointer.share * (values.length - 1)) : values.length - 1;
    const age = period * (1 - at / (values.length - 1));
    const point = event => {
        const box = event.currentTarget.getBoundingClientRect();
        pointer = event.type === 'pointerleave' ? null : { name, share: Math.min(1, Math.max(0, (event.clientX - box.left) / box.width)) };
        changed();
    };
    return h('figure.chart', { key: name },
        h('figcaption', h('span', name), h('b', (values[at] ?? null) === null ? '–' : format(values[at])),
            h('span', age > 0 ? before(age) : note)),
        h('div.values', { 'aria-hidden': 'true' }, [top, top / 2, 0].map(value => h('span', format(value)))),
        h('div.plot', { onpointermove: point, onpointerleave: point }, plot(values, top, limit ? [['limit', [limit, limit]]] : []),
            age > 0 && h('span.cursor', { style: { left: `${100 * at / (values.length - 1)}%` } })),
        h('div.times', { 'aria-hidden': 'true' }, h('span', before(period)), h('span', before(period / 2)), h('span', 'now')));
}

/** A small chart with the present value. Its top is `top`, or above the highest value and at least `minTop`. */
export function spark(values, format, { top, minTop = 1 } = {}) {
    if (!values?.some(value => value !== null))
        return h('span.spark.soft', h('span.number', '–'));
    const now = latest(values);
    return h('span.spark', { same: values, class: now >= 0.9 * top ? 'waits' : null, title: `Peak: ${format(peak(values))}` }, () => [
        h('span.number', now === undefined ? '–' : format(now)),
        plot(thinned(values, sparkPoints), top ?? Math.max(1.25 * peak(values), minTop)),
    ]);
}

/** The used share of something, as a number and a bar. */
export function gauge(used, total, title) {
    const share = used / total;
    return !(share >= 0) ? h('span.spark.soft', h('span.number', '–')) : h('span.spark', { title },
        h('span.number', percent(share)),
        h('span.gauge', { class: share >= 0.9 ? 'fails' : share >= 0.8 ? 'waits' : null },
            h('span', { style: { width: `${100 * share}%` } })));
}
