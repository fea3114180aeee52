// Routes: the host names that the cluster serves, and their requests.
import { problemsOf } from '../lib/problems.js';
import { problems, status } from '../lib/status.js';
import { command } from '../parts/command.js';
import { errorNote, head } from '../parts/layout.js';
import { problemList } from '../parts/problems.js';
import { followTraffic, routeTable } from '../parts/routes.js';
import { waiting } from '../parts/waiting.js';

export const title = 'Routes';

export function open(view) {
    const traffic = followTraffic(view, () => status.routes.value?.length > 0);
    view.show(() => {
        const { value, error } = status.routes;
        const rows = value ?? [];
        return waiting() ?? [
            head({ title, about: 'Requests are counted since the proxies started. Errors are responses with status 500 or higher.' }),
            errorNote(error),
            problemList(problemsOf(problems(), 'route')),
            value !== undefined && routeTable(rows, traffic, 'No routes yet. To give a service a host name with HTTPS, run:'),
            value?.length === 0 && command('orch service update --route-add shop.localhost SERVICE'),
        ];
    });
}
