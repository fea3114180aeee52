// A chart of the history: a series over a period of the clock, with the deploys and problems of that period.
import { changed } from '../lib/live.js';
import { peak, roundUp } from '../lib/series.js';
import { h } from '../lib/view.js';
import { plot } from './chart.js';

/** A click or a tap zooms to this share of the period. */
const zoomShare = 1 / 8;

/** The pointer's position and the start of its drag, as shares of the width. All charts of a page show the same time. */
let [pointer, dragStart] = [null, null];

/** '03:10', and 'Tue 03:10' if that is not today. */
export const clockTime = at => new Date(at).toLocaleString([], {
    weekday: new Date(at).toDateString() === new Date().toDateString() ? undefined : 'short', hour: '2-digit', minute: '2-digit',
});

function shareOf(event) {
    const box = event.currentTarget.getBoundingClientRect();
    return Math.min(1, Math.max(0, (event.clientX - box.left) / box.width));
}

function track(event) {
    pointer = event.type === 'pointerleave' || event.type === 'pointercancel' ? null : shareOf(event);
    dragStart = event.type === 'pointerdown' ? pointer : dragStart;
    if (pointer === null)
        dragStart = null;
    changed();
}

/**
 * timeChart({ name, values, format }, { from, step, marks, zoom })
 *   second   another line: { kind, label, values }, where kind is 'limit' or 'other'
 *   total    the caption has the sum of the period, and not its peak
 *   from     the first value's time, and `step` the time between two, in milliseconds
 *   zoom     is called with the start and the end of a shorter period
 */
export function timeChart({ name, values, format, base, minTop = 1, second, total }, { from, step, marks, zoom }) {
    const top = roundUp(Math.max(peak(values), peak(second?.values ?? []), minTop), base);
    const last = Math.max(1, values.length - 1);
    const timeAt = share => from + share * last * step;
    const place = (start, end) => {
        const [left, right] = [start, end].map(at => Math.min(100, Math.max(0, 100 * (at - from - step / 2) / (last * step))));
        return { left: `${left}%`, width: `${right - left}%` };
    };
    const release = event => {
        const ends = [dragStart ?? shareOf(event), shareOf(event)].sort((a, b) => a - b);
        const [start, end] = ends[1] - ends[0] > 0.02 ? ends : [ends[0] - zoomShare / 2, ends[0] + zoomShare / 2];
        [pointer, dragStart] = [null, null];
        zoom(timeAt(start), timeAt(end) + step);
    };
    const at = pointer === null ? null : Math.round(pointer * (values.length - 1));
    const summary = some => total ? some.reduce((sum, value) => sum + (value ?? 0), 0) : peak(some);
    const shown = some => (at === null ? summary(some) : some[at]) ?? null;
    const text = some => shown(some) === null ? '–' : format(shown(some));
    return h('figure.chart', { key: name },
        h('figcaption', h('span', name), h('span', at === null ? total ? 'total' : 'peak' : clockTime(timeAt(pointer))),
            h('b', text(values)),
            second && h('span.legend', { class: second.kind }, `${second.label} ${text(second.values)}`)),
        h('div.values', { 'aria-hidden': 'true' }, [top, top / 2, 0].map(value => h('span', format(value)))),
        h('div.plot.zooms', { onpointerdown: track, onpointermove: track, onpointerleave: track, onpointercancel: track, onpointerup: release },
            marks.map(mark => h('span.mark', {
                class: mark.Severity ?? 'version', title: mark.Text, style: place(Date.parse(mark.At), Date.parse(mark.Until ?? mark.At)),
            })),
            plot(values, top, second ? [[second.kind, second.values]] : []),
            pointer !== null && h('span.cursor', {
                style: { left: `${100 * Math.min(pointer, dragStart ?? 1)}%`, width: `${100 * Math.abs(pointer - (dragStart ?? pointer))}%` },
            })),
        h('div.times', { 'aria-hidden': 'true' }, [0, 0.5, 1].map(share => h('span', clockTime(timeAt(share))))));
}
