// A table of routes with their certificates and requests.
import { get } from '../lib/api.js';
import { live } from '../lib/live.js';
import { routePath } from '../lib/paths.js';
import { poll } from '../lib/poll.js';
import { mayReadCluster } from '../lib/session.js';
import { nodeName } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { externalLink, isTcp, pathOrPort } from './addresses.js';
import { serviceLink } from './layout.js';
import { table } from './table.js';
import { time } from './time.js';

/** The upper limits of the buckets of `Latency` in milliseconds, as in RouteTraffic.cs. The last bucket is above all of them. */
const limits = [1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000];

const keyOf = (id, route) => `${id} ${route.Host}${pathOrPort(route)}`;

/** Polls the counters of all proxies while `isWanted()`. Its value maps each route to its RouteTraffic, with `perSecond`. */
export function followTraffic({ signal }, isWanted = () => true) {
    let before = null;
    return poll(async () => {
        const counted = await get('/orch/routes/traffic', { signal });
        const at = performance.now();
        const routes = new Map(counted.map(one => {
            const key = one.NodeID ?? keyOf(one.ServiceID, one);
            // A proxy that starts again counts from zero, so there is no rate across that.
            const added = before ? one.Requests - (before.routes.get(key)?.Requests ?? 0) : -1;
            return [key, { ...one, perSecond: added >= 0 ? 1000 * added / (at - before.at) : undefined }];
        }));
        before = { at, routes };
        return routes;
    }, { every: 3_000, signal, isWanted: () => mayReadCluster() && isWanted() });
}

const number = value => value?.toLocaleString('en', { maximumFractionDigits: 1 }) ?? '–';

/** `rows` are from GET /orch/routes, and `traffic` from followTraffic(). */
export function routeTable(rows, traffic, empty = '') {
    const counters = row => traffic.value ? traffic.value.get(keyOf(row.ServiceID, row.Route)) ?? { Requests: 0, Errors: 0 } : {};
    const figure = (name, member) =>
        ({ name, class: 'end', by: row => -(counters(row)[member] ?? 0), show: row => number(counters(row)[member]) });
    return [
        table('routes', rows, [
            { name: 'Route', by: row => `${row.Route.Host}${pathOrPort(row.Route)}`, show: address },
            { name: 'Service', by: row => row.ServiceName, show: target },
            { name: 'Certificate', by: row => row.Certificate?.NotAfter, show: certificate },
            ...!mayReadCluster() ? [] : [
                figure('Requests', 'Requests'), figure('Per second', 'perSecond'), figure('Errors', 'Errors'),
                { name: 'Median', class: 'end', show: row => quantile(counters(row).Latency, 0.5) },
                { name: 'p99', class: 'end', show: row => quantile(counters(row).Latency, 0.99) },
            ],
        ], { key: row => `${keyOf(row.ServiceID, row.Route)} ${row.Route.Match}`, label: 'Routes', empty }),
        traffic.error && h('p.note', `Request counts are unavailable: ${traffic.error}`),
        ...[...traffic.value?.values() ?? []].filter(one => one.NodeID)
            .map(one => h('p.note', `The counts do not include requests on ${nodeName(one.NodeID)}: ${one.Problem}`)),
    ];
}

const address = ({ URL: url, Route: route }) => [
    h('a', { href: routePath(route.Host) }, route.Host, route.Path), route.Match === 'exact' && h('span.soft', ' (exact)'),
    isTcp(route) ? h('small', url) : !route.Host.startsWith('*') && h('small', externalLink(url, url)),
];

function target({ ServiceID: id, ServiceName: name, Route: route, Backends: backends = [], IsScaledToZero: isOnDemand }) {
    return [
        live.services.has(id) ? serviceLink(name) : name,
        h('small', { title: backends.slice(0, 20).join(', ') }, route.Redirect ? `redirects to ${route.Redirect}`
            : isOnDemand ? 'starts on demand'
            : backends.length === 0 ? h('span.tag.fails', 'no tasks') : count(backends.length, 'task')),
    ];
}

export const issuerOf = source => ({ private: 'The cluster’s CA', secret: 'A secret' })[source] ?? 'ACME';

function certificate({ Certificate: own }) {
    if (!own?.NotAfter)
        return own ? h('span.tag.fails', 'none') : h('span.soft', 'HTTP only');
    return [Date.parse(own.NotAfter) > Date.now() ? 'Expires' : h('span.tag.fails', 'expired'), ' ', time(own.NotAfter),
        h('small', issuerOf(own.Source))];
}

function quantile(buckets = [], share) {
    const wanted = share * buckets.reduce((sum, one) => sum + one, 0);
    let seen = 0;
    const at = buckets.findIndex(one => (seen += one) >= wanted);
    return wanted === 0 ? '–' : at < limits.length ? `< ${number(limits[at])} ms` : `> ${number(limits.at(-1))} ms`;
}
