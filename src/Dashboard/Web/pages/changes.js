// The audit log, the newest first. The address has the filters, so that a link leads to them.
import { followActivity } from '../lib/activity.js';
import { go } from '../lib/navigation.js';
import { refreshPolls } from '../lib/poll.js';
import { mayReadCluster } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { activityList } from '../parts/activity.js';
import { command } from '../parts/command.js';
import { head } from '../parts/layout.js';
import { waiting } from '../parts/waiting.js';

const maxChanges = 50;

export const title = 'Changes';

const fields = [
    ['user', 'User', 'search'], ['stack', 'Stack', 'search'], ['since', 'From', 'datetime-local'], ['until', 'To', 'datetime-local'],
];

export function open(view) {
    const activity = followActivity(view, maxChanges, () => selection(view.query));
    addEventListener('popstate', refreshPolls, { signal: view.signal });
    view.show(() => waiting() ?? [
        head({ title, about: `The last ${maxChanges} changes, commands and refused requests. Click a service to see its deploys.` }),
        mayReadCluster() ? [filterForm(view), h('div.card', activityList(activity, 8))]
            : h('p.empty', 'Deployers cannot see this list. Open the Deploys tab of a stack instead.'),
        command(commandOf(selection(view.query))),
    ]);
}

/** The query of /orch/audit. A field has the browser's time zone, and the manager gets UTC. */
function selection(query) {
    const instant = name => Date.parse(query.get(name)) > 0 ? new Date(query.get(name)).toISOString() : undefined;
    const filters = Object.fromEntries(['user', 'stack'].filter(name => query.get(name)).map(name => [name, [query.get(name)]]));
    return { filters, since: instant('since'), until: instant('until') };
}

const commandOf = ({ filters, since, until }) => [
    'orch events --audit', ...Object.entries(filters).map(([name, [value]]) => `--filter ${quote(`${name}=${value}`)}`),
    since && `--since ${since}`, until && `--until ${until}`,
].filter(Boolean).join(' ');

function filterForm({ path, query }) {
    const onsubmit = event => {
        event.preventDefault();
        const chosen = [...new FormData(event.target)].map(([name, value]) => [name, value.trim()]).filter(([, value]) => value);
        go(chosen.length > 0 ? `${path}?${new URLSearchParams(chosen)}` : path);
    };
    return h('form.period', { key: `filters ${query}`, onsubmit },
        fields.map(([name, label, type]) => h('label', `${label} `,
            h('input', { name, type, defaultValue: query.get(name) ?? '' }))),
        h('button', 'Filter'));
}
