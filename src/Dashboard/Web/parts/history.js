// The last week of services, routes and nodes: src/Shared/Model/UsageHistory.cs. The address has the period, so that a link leads to it.
import { get } from '../lib/api.js';
import { live } from '../lib/live.js';
import { go } from '../lib/navigation.js';
import { servicePath, stackPath } from '../lib/paths.js';
import { poll, refreshPolls } from '../lib/poll.js';
import { peak } from '../lib/series.js';
import { stackOf } from '../lib/stacks.js';
import { status } from '../lib/status.js';
import { findService } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { capitalized, cpu, memory, size } from '../lib/words.js';
import { card, errorNote, tag } from './layout.js';
import { clockTime, timeChart } from './timechart.js';

const periods = [[3600, 'Last hour'], [21_600, 'Last 6 hours'], [86_400, 'Last 24 hours'], [604_800, 'Last week']];
const defaultPeriod = 86_400;
const minZoom = 20 * 60_000;
const maxServices = 30;
const maxListedMarks = 30;

const number = value => value.toLocaleString('en', { maximumFractionDigits: 1 });
const latency = microseconds => microseconds >= 1e6 ? `${number(microseconds / 1e6)} s` : `${number(microseconds / 1e3)} ms`;

/** The chosen length. Without a choice, a cluster that is younger than the default gets the shortest period that shows all its time. */
function lengthOf(query) {
    const age = (Date.now() - Math.min(...[...live.nodes.values()].map(node => Date.parse(node.CreatedAt)))) / 1000;
    const [fitting] = periods.find(([seconds]) => age >= 0 && age <= seconds) ?? [defaultPeriod];
    return Number(query.get('last') ?? Math.min(fitting, defaultPeriod));
}

/** { since, until } in seconds; `until` is undefined for a period that ends now. */
const periodOf = query => query.has('until') ? { since: query.get('since'), until: query.get('until') }
    : { since: Math.floor(Date.now() / 1000) - lengthOf(query) };

/**
 * Polls while the tab "history" is open, and returns a function that draws it. `subjects()` returns { service }, { route } or { node }.
 * `logTab` is the page's tab that shows the log of a period.
 */
export function followHistory(view, subjects, { logTab = 'logs' } = {}) {
    let asked = '';
    const history = poll(() => {
        asked = String(view.query);
        const { service, ...others } = subjects();
        return get('/orch/usage/history', { signal: view.signal, query: { service: service?.slice(0, maxServices), ...others, ...periodOf(view.query) } });
    }, {
        every: () => asked === String(view.query) ? 30_000 : 0, signal: view.signal,
        isWanted: () => live.isKnown && view.query.get('show') === 'history',
    });
    const open = query => go(`${view.path}?show=history&${query}`);
    const zoom = (start, end) => {
        const margin = Math.max(0, minZoom - (end - start)) / 2;
        open(`since=${Math.floor((start - margin) / 1000)}&until=${Math.ceil((end + margin) / 1000)}`);
    };
    return () => {
        if (asked && asked !== String(view.query))
            refreshPolls();
        const { value, error } = history;
        return [
            tools(view, open, logTab), errorNote(error), value === null && h('p.empty', 'Your role may not view the metrics.'),
            value?.Missing?.map(sentence => h('p.note', `${capitalized(sentence)}.`)),
            value && markList(value.Marks ?? [], zoom),
            value?.Subjects.map(subject => charts(subject, value, zoom, view)),
            subjects().service?.length > maxServices
                && h('p.note', `Showing the first ${maxServices} services. See the others on their own pages.`),
        ];
    };
}

function tools(view, open, logTab) {
    const { since, until } = periodOf(view.query);
    const chosen = until ? 'zoomed' : String(lengthOf(view.query));
    const period = `since=${since}&until=${until ?? Math.ceil(Date.now() / 1000)}`;
    const services = [findService(view.params.id), ...(status.routes.value ?? []).filter(row => row.Route.Host === view.params.id)
        .map(row => live.services.get(row.ServiceID))];
    const stack = !view.path.startsWith('/stacks') && services.map(service => stackOf(service?.Spec.Labels)).find(Boolean);
    return h('div.period', { key: 'period' },
        h('select', { 'aria-label': 'Period', onchange: event => open(`last=${event.target.value}`) },
            [...until ? [['zoomed', `${clockTime(since * 1000)} to ${clockTime(until * 1000)}`]] : [], ...periods].map(([seconds, name]) =>
                h('option', { key: `${seconds} ${chosen}`, value: String(seconds), selected: String(seconds) === chosen }, name))),
        logTab && h('a.button', { href: `${view.path}?show=${logTab}&${period}` }, 'Logs for this period'),
        stack && h('a.button', { href: `${stackPath(stack, 'history')}&${period}` }, `All services of ${stack}`),
        h('span.soft', 'Drag across a chart to zoom in.'));
}

const markStates = {
    critical: { word: 'critical', tone: 'fails' }, warning: { word: 'warning', tone: 'waits' }, notice: { word: 'notice', tone: 'ended' },
};

/** The newest first. */
const markList = (marks, zoom) => marks.length > 0 && card('Deploys and problems',
    marks.length > maxListedMarks && `Last ${maxListedMarks}`,
    h('ol.marks', { tabindex: 0 }, marks.slice(-maxListedMarks).reverse().map(mark => {
        const [start, end] = [Date.parse(mark.At), Date.parse(mark.Until ?? mark.At)];
        return h('li', { key: `${mark.Key} ${mark.At}` },
            h('button.quiet', { onclick: () => zoom(start - 60_000, end + 60_000) }, clockTime(start), end - start >= 60_000 && ` to ${clockTime(end)}`),
            tag(markStates[mark.Severity] ?? { word: 'deploy', tone: 'starts' }), h('span', capitalized(mark.Text)));
    })));

function charts({ Kind: kind, Name: name, Series: series = {} }, history, zoom, view) {
    const isOneOfMany = history.Subjects.length > 1;
    const marks = (history.Marks ?? []).filter(mark => !isOneOfMany || mark.SubjectID === findService(name)?.ID);
    const line = (look, label, values = []) => peak(values) > 0 && { kind: look, label, values };
    const limit = values => line('limit', kind === 'node' ? 'total' : 'limit', values?.map(value => value || null));
    const hasRequests = kind === 'route' || peak(series.Requests ?? []) > 0;
    const wanted = [
        hasRequests && {
            name: 'Latency, 95th percentile', values: series.P95Microseconds, format: latency, minTop: 10_000,
            second: line('other', 'median', series.MedianMicroseconds),
        },
        hasRequests && { name: 'Requests', values: series.Requests, format: number, minTop: 2, total: true, second: line('limit', 'errors', series.Errors) },
        { name: 'CPU', values: series.MilliCpus, format: cpu, minTop: 100, second: limit(series.MilliCpusLimit) },
        { name: 'Memory', values: series.MemoryBytes, format: memory, base: 2, minTop: 4 << 20, second: limit(series.MemoryLimitBytes) },
        { name: 'Disk', values: series.DiskBytes, format: size, second: limit(series.DiskLimitBytes) },
        (!isOneOfMany || peak([...series.Restarts ?? [], ...series.OomKills ?? []]) > 0) && {
            name: 'Restarts', values: series.Restarts, format: number, minTop: 2, total: true,
            second: line('limit', 'OOM kills', series.OomKills),
        },
    ];
    const frame = { from: Date.parse(history.From), step: history.StepSeconds * 1000, marks, zoom };
    return [
        isOneOfMany && h('h2', { key: `name ${name}` }, h('a', { href: `${servicePath(name)}?${view.query}` }, name)),
        h('div.charts.wide', { key: name }, wanted.filter(chart => chart?.values).map(chart => timeChart(chart, frame))),
    ];
}
