// The cluster's routes: their backends, certificates, requests and problems.
import { get } from '../lib/api.js';
import { live } from '../lib/live.js';
import { h } from '../lib/view.js';
import { count, time } from '../lib/words.js';
import { table } from './table.js';

const pause = 3_000;

/** The upper limits of the buckets of `Latency` in milliseconds, as in RouteTraffic.cs. The last bucket is above all of them. */
const limits = [1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000];

const keyOf = (id, { Host: host, Path: path }) => `${id} ${host}${path ?? ''}`;

/** Keeps `rows` up to date until the page is left, while `isWanted()`. The manager's watch does not have them. */
export function followRoutes(view, isWanted = () => true) {
    const found = { rows: null, problem: '' };
    let before = null;
    const ask = async () => {
        try {
            if (!document.hidden && isWanted()) {
                const routes = await get('/orch/routes', { signal: view.signal });
                found.rows ??= routes; // shown while the nodes are asked
                view.refresh();
                const counted = routes.length > 0 ? await get('/orch/routes/traffic', { signal: view.signal }) : [];
                const now = { at: performance.now(), traffic: new Map(counted.map(one => [keyOf(one.ServiceID, one), one])) };
                Object.assign(found, { rows: routes.map(route => withTraffic(route, now, before)), problem: '' });
                before = now;
            }
        } catch (failure) {
            // An older manager has no routes.
            found.rows ??= [];
            found.problem = failure.isUnknownRoute ? '' : `The state of the routes is not known: ${failure.message}`;
        }
        if (view.signal.aborted)
            return;
        view.refresh();
        setTimeout(ask, live.isKnown || found.rows ? pause : pause / 10);
    };
    ask();
    return found;
}

/** A proxy that starts again counts from zero, so there is no rate across that. */
function withTraffic(route, now, before) {
    const key = keyOf(route.ServiceID, route.Route);
    const traffic = { Requests: 0, Errors: 0, ...now.traffic.get(key) };
    const added = before ? traffic.Requests - (before.traffic.get(key)?.Requests ?? 0) : -1;
    return { ...route, traffic, perSecond: added >= 0 ? 1000 * added / (now.at - before.at) : null };
}

/** False if the service has no routes, whatever the cluster's settings are. */
export const mayHaveRoutes = ({ Spec: spec }) => spec.Orch?.Routes?.length > 0
    || Object.keys({ ...spec.Labels, ...spec.TaskTemplate?.ContainerSpec?.Labels }).some(key => /^(orch\.routes|traefik\.)/i.test(key));

const problemsOf = row => [
    ...(row.Problems ?? []).map(text => `${text.startsWith("label '") ? row.ServiceName : row.URL}: ${text}`),
    ...row.Certificate?.Problem ? [`${row.Route.Host}: ${row.Certificate.Problem}`] : [],
];

export const routeTable = (rows, problem, empty) => [
    problem && h('p.problem', { role: 'alert' }, problem),
    [...new Set(rows.flatMap(problemsOf))].map(text => h('p.problem', { key: text }, text)),
    table('routes', rows, columns, { key: row => `${keyOf(row.ServiceID, row.Route)} ${row.Route.Match}`, label: 'Routes', empty }),
];

const number = value => value?.toLocaleString('en', { maximumFractionDigits: 1 });

const columns = [
    { name: 'Address', by: row => `${row.Route.Host}${row.Route.Path ?? ''}`, show: address },
    { name: 'Leads to', by: row => row.ServiceName, show: target },
    { name: 'Certificate', by: row => row.Certificate?.NotAfter, show: certificate },
    { name: 'Requests', class: 'end', by: row => row.traffic?.Requests ?? 0, show: row => number(row.traffic?.Requests) },
    { name: 'Per second', class: 'end', by: row => row.perSecond ?? 0, show: row => number(row.perSecond) },
    { name: 'Errors', class: 'end', by: row => row.traffic?.Errors ?? 0, show: row => number(row.traffic?.Errors) },
    { name: 'Median', class: 'end', show: row => quantile(row.traffic?.Latency, 0.5) },
    { name: '99th percentile', class: 'end', show: row => quantile(row.traffic?.Latency, 0.99) },
];

function address(row) {
    const link = row.Route.Host.startsWith('*') ? row.URL : h('a', { href: row.URL, target: '_blank', rel: 'noopener noreferrer' }, row.URL);
    return row.Route.Match === 'exact' ? h('span', link, h('span.soft', ' (exact)')) : link;
}

function target(row) {
    const owner = live.services.has(row.ServiceID) ? h('a', { href: `/services/${encodeURIComponent(row.ServiceName)}` }, row.ServiceName) : row.ServiceName;
    const backends = row.Backends ?? [];
    return h('span', owner, ' ', row.Route.Redirect ? h('span.soft', `redirects to ${row.Route.Redirect}`)
        : backends.length === 0 ? h('span.tag.fails', 'no task')
        : h('span.soft', { title: backends.slice(0, 20).join(', ') }, count(backends.length, 'task')));
}

function certificate({ Certificate: own }) {
    if (!own?.NotAfter)
        return own ? h('span.tag.fails', 'none') : h('span.soft', 'HTTP only');
    const source = { private: "the cluster's CA", secret: 'a secret' }[own.Source] ?? 'ACME';
    return h('span', Date.parse(own.NotAfter) > Date.now() ? 'ends' : h('span.tag.fails', 'expired'), ' ', time(own.NotAfter), h('span.soft', `, from ${source}`));
}

function quantile(buckets = [], share) {
    const wanted = share * buckets.reduce((sum, one) => sum + one, 0);
    let seen = 0;
    const at = buckets.findIndex(one => (seen += one) >= wanted);
    return wanted === 0 ? null : at < limits.length ? `< ${number(limits[at])} ms` : `> ${number(limits.at(-1))} ms`;
}
