// A log's search and range in the page's address, so that a reload and a link keep them. The charts link to "since" and "until".

/** '2025-03-01 14:05:09' in the browser's time zone. */
export function localTime(at) {
    const time = new Date(at);
    return new Date(time - time.getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace('T', ' ');
}

/** Seconds since 1970 as the value of a field for a local time; '' for anything else. */
const fieldOf = seconds => /^\d{1,11}$/.test(seconds) ? localTime(seconds * 1000).slice(0, 16).replace(' ', 'T') : '';

const secondsOf = field => field && Date.parse(field) / 1000;

/** { range, from, to, search }. `range` is '', 'between', or one of `periods`: the seconds that a range may reach back. */
export function readChoice(periods) {
    const query = new URLSearchParams(location.search);
    const from = fieldOf(query.get('since'));
    const to = query.has('until') ? fieldOf(Number(query.get('until')) + 59) : '';
    const period = periods.find(seconds => seconds === query.get('last')) ?? '';
    return { range: from || to ? 'between' : period, from, to, search: query.get('search') ?? '' };
}

export function writeChoice({ range, from, to, search }) {
    const address = new URL(location.href);
    const isBetween = range === 'between';
    const values = { search, last: !isBetween && range, since: isBetween && secondsOf(from), until: isBetween && secondsOf(to) };
    for (const [name, value] of Object.entries(values))
        value ? address.searchParams.set(name, value) : address.searchParams.delete(name);
    history.replaceState(null, '', address);
}
