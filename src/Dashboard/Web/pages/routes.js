// Routes: the host names that the cluster serves, and how their requests fare.
import { h } from '../lib/view.js';
import { command } from '../parts/command.js';
import { followRoutes, routeTable } from '../parts/routes.js';

export const title = 'Routes';

export function open(view) {
    const routes = followRoutes(view);
    view.show(() => [
        h('header.head', h('div', h('h1', 'Routes'), h('p', 'Requests, errors and times count from the start of the proxies. An error is a status of 500 or more.'))),
        routes.rows && [
            routeTable(routes.rows, routes.problem, 'No service has a route. This gives one a name with HTTPS:'),
            command(routes.rows.length > 0 ? 'orch route logs --follow' : 'orch service update --route-add shop.localhost SERVICE'),
        ],
    ]);
}
