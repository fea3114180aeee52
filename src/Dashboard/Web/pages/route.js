// One host name: its routes, its certificate and its access log.
import { accessLog } from '../lib/logsources.js';
import { mayReadCluster } from '../lib/session.js';
import { problems, status } from '../lib/status.js';
import { h } from '../lib/view.js';
import { size, span } from '../lib/words.js';
import { isTcp, routeAddress } from '../parts/addresses.js';
import { facts } from '../parts/facts.js';
import { followHistory } from '../parts/history.js';
import { card, head, tabs } from '../parts/layout.js';
import { log } from '../parts/log.js';
import { problemList } from '../parts/problems.js';
import { followTraffic, issuerOf, routeTable } from '../parts/routes.js';
import { due, time } from '../parts/time.js';
import { waiting } from '../parts/waiting.js';

export const title = view => view.params.id;

const parents = [['Routes', '/routes']];

export function open(view) {
    const { id: host } = view.params;
    const traffic = followTraffic(view);
    const history = followHistory(view, () => ({ route: [host] }), { logTab: 'log' });
    view.show(() => {
        const rows = status.routes.value?.filter(row => row.Route.Host === host);
        if (!rows?.length)
            return waiting() ?? head({
                parents, title: host, about: status.routes.error || (rows ? 'No route has this host name.' : 'Loading…'),
            });
        const found = problems().filter(({ Kind: kind, Subject: name, SubjectID: id }) =>
            kind === 'route' ? name === host : rows.some(row => row.ServiceID === id));
        return [
            head({ parents, title: host, about: routeAddress(rows[0]) }),
            problemList(found),
            routeTable(rows, traffic),
            tabs(view, [
                mayReadCluster() && ['log', 'Access log', () => log(accessLog(host))],
                ['history', 'Metrics', history],
                ['settings', 'Certificate and options', () => h('div.columns', certificate(rows), h('div.rows', rows.map(options)))],
            ]),
        ];
    });
}

function certificate(rows) {
    const own = rows.find(row => row.Certificate)?.Certificate;
    return card('Certificate', null, !own ? h('p.empty', 'This host name is served without HTTPS.') : facts([
        ['Source', issuerOf(own.Source)], ['Expires', own.NotAfter ? time(own.NotAfter) : 'Not issued yet'],
        ['Next renewal', own.NextOrder && due(own.NextOrder)],
        ['CA certificate', own.Source === 'private' && h('a', { href: '/orch-ca.crt', target: '_blank' }, 'orch-ca.crt')],
    ]));
}

// Headers are shown without their values, which may be credentials.
const options = ({ URL: url, Route: route, Backends: backends = [], DeniedOn: deniedOn }) =>
    card(isTcp(route) ? `TCP port ${url.split(':').at(-1)}`
        : `Path ${route.Path ?? '/'}${route.Match === 'exact' ? ' (exact)' : ''}`, null, facts([
    ['Redirects to', route.Redirect], ['Port', !route.Redirect && (route.Port ?? 'Detected automatically')],
    ['Backends', backends.slice(0, 20).join(', ')], ['Allowed clients', route.Allow?.join(', ') ?? 'All'],
    ['Closed by the firewall of', deniedOn?.join(', ')],
    ['Basic authentication', route.BasicAuth && (route.BasicAuth.Secret ? `Users from the secret ${route.BasicAuth.Secret}` : 'On')],
    ['Rate limit', route.RateLimit && `${route.RateLimit.Requests} requests per ${span(route.RateLimit.Period / 1e9)}`],
    ['Max body size', route.MaxBody && size(route.MaxBody)], ['Sticky cookie', route.StickyCookie],
    ['Stripped prefixes', route.StripPrefixes?.join(', ')], ['Request headers', Object.keys(route.RequestHeaders ?? {}).join(', ')],
    ['Response headers', Object.keys(route.ResponseHeaders ?? {}).join(', ')],
]));
