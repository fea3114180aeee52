// Series of numbers for charts. A series ends now, has one value for each step, and has null where nothing was measured.

/** The present value; undefined if the last step has none. */
export const latest = values => values?.at(-1) ?? undefined;

export const peak = values => values.reduce((max, value) => Math.max(max, value ?? 0), 0);

/** The seconds that a chart shows: an hour, or less while the samples would fill only a corner of it. */
export const periodOf = seconds => [600, 1800].find(period => seconds <= period) ?? 3600;

/** The last `length` values, with null before the first one. */
export const padded = (values, length) => [...Array(Math.max(0, length - values.length)).fill(null), ...values.slice(-length)];

/** At most `length` values, each the mean of its neighbours. */
export function thinned(values, length) {
    const group = Math.ceil(values.length / length);
    const means = [];
    for (let end = values.length; end > 0; end -= group) {
        const known = values.slice(Math.max(0, end - group), end).filter(value => value !== null);
        means.unshift(known.length === 0 ? null : known.reduce((a, b) => a + b) / known.length);
    }
    return means;
}

/** The top of an axis: a round number whose half is round too. `base` is 2 for memory, and 10 otherwise. */
export function roundUp(value, base = 10) {
    const power = base ** Math.floor(Math.log(value) / Math.log(base));
    return power * (base === 2 ? [1, 2] : [1, 2, 4, 6, 10]).find(factor => power * factor >= value * (1 - 1e-9));
}

/** SVG paths in a box of 100 by 100: { line, area }. They break at gaps. */
export function outline(values, top) {
    const runs = [[]];
    values.forEach((value, i) => value === null ? runs.push([])
        : runs.at(-1).push([100 * i / Math.max(1, values.length - 1), 100 - 100 * Math.min(1, value / top)].map(n => n.toFixed(1))));
    const drawn = runs.filter(run => run.length > 0).map(run => ({ run, line: `M${[run[0], ...run].join('L')}` })); // one value is a dot
    return {
        line: drawn.map(({ line }) => line).join(''),
        area: drawn.map(({ run, line }) => `${line}V100H${run[0][0]}Z`).join(''),
    };
}
