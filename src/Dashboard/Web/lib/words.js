// Numbers, sizes and names as text.

const units = [['year', 31_557_600], ['month', 2_629_800], ['day', 86_400], ['hour', 3_600], ['minute', 60], ['second', 1]];

/** '3 minutes', '89 days', '5 months'. */
export function span(seconds) {
    const [unit, length] = units.find(([name, one]) => seconds >= (name === 'month' ? 4 * one : one)) ?? units.at(-1);
    return count(Math.floor(Math.max(0, seconds) / length), unit);
}

/** '500ms', '30s', '5m', as in a stack file. */
export function duration(nanoseconds) {
    const [unit, length] = [['h', 3600e9], ['m', 60e9], ['s', 1e9]].find(([, one]) => nanoseconds % one === 0) ?? ['ms', 1e6];
    return nanoseconds === 0 ? '0s' : `${nanoseconds / length}${unit}`;
}

/** '1 task', '3 tasks'. */
export const count = (number, noun, nouns = `${noun}s`) => `${number.toLocaleString('en')} ${number === 1 ? noun : nouns}`;

function scaled(bytes, step, names) {
    const power = bytes < 1 ? 0 : Math.min(names.length - 1, Math.floor(Math.log(bytes) / Math.log(step)));
    const value = bytes / step ** power;
    return `${value >= 100 || power === 0 ? Math.round(value) : Number(value.toFixed(1))} ${names[power]}`;
}

/** '512 MB', as docker writes sizes on a disk. */
export const size = bytes => scaled(bytes, 1000, ['B', 'kB', 'MB', 'GB', 'TB', 'PB']);

/** '512 MiB', as docker writes memory. */
export const memory = bytes => scaled(bytes, 1024, ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB']);

/** '0.4%', '37%' */
export const percent = share => `${Number((share * 100).toFixed(share < 0.1 ? 1 : 0))}%`;

/** Thousandths of a CPU as a share of one CPU, as "orch stats" shows it. */
export const cpu = milliCpus => percent(milliCpus / 1000);

/** An image's name without the digest that the manager adds. */
export const image = name => (name ?? '').split('@')[0];

/** The first part of an id, by which every command finds the object. */
export const short = id => (id ?? '').slice(0, 12);

export const capitalized = text => text.charAt(0).toUpperCase() + text.slice(1);

/** Orders names so that host2 comes before host10. */
export const { compare: compareNames } = new Intl.Collator('en', { numeric: true });
