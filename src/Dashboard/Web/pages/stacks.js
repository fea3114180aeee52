// All stacks.
import { mayDeployAny } from '../lib/session.js';
import { stacks } from '../lib/stacks.js';
import { rankOf, replicasOf, stackState } from '../lib/states.js';
import { serviceStates } from '../lib/status.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { addresses } from '../parts/addresses.js';
import { expiry, followPreviews } from '../parts/expiry.js';
import { dotted, head, stackLink, tag } from '../parts/layout.js';
import { table } from '../parts/table.js';
import { replicas } from '../parts/tile.js';
import { time } from '../parts/time.js';
import { waiting } from '../parts/waiting.js';
import { deploysStack, failedCommit, firstDeployOf, followWatches } from '../parts/watches.js';

export const title = 'Stacks';

const updatedAt = ({ services, watch }) => services.map(service => service.UpdatedAt).sort().at(-1) ?? watch.config.UpdatedAt;

const columns = [
    {
        name: 'Stack', by: row => row.name,
        show: row => [stackLink(row.name), h('small', dotted(count(row.services.length, 'service'), expiry(row.preview)))],
    },
    { name: 'State', by: row => rankOf(row.state), show: row => [tag(row.state), ' ', row.services.length > 0 && failedCommit(row.watch)] },
    { name: 'Tasks', by: row => -replicasOf(row.services)[0], show: row => replicas(row.services) },
    { name: 'Addresses', show: row => addresses(row.services) },
    { name: 'Updated', by: row => -Date.parse(updatedAt(row)), show: row => time(updatedAt(row)) },
];

export function open(view) {
    const [previewOf, watches] = [followPreviews(view), followWatches(view, 5_000)];
    view.show(() => list(previewOf, new Map((watches.value ?? []).filter(deploysStack).map(watch => [watch.name, watch]))));
}

/** A watched stack is listed also before its first deploy has succeeded. */
function list(previewOf, watches) {
    const [stateOf, deployed] = [serviceStates(), stacks()];
    const rows = [...new Set([...deployed.keys(), ...watches.keys()])].map(name => {
        const [services, watch] = [deployed.get(name) ?? [], watches.get(name)];
        const state = services.length > 0 ? stackState(services.map(stateOf)) : firstDeployOf(watch);
        return { name, services, watch, state, preview: previewOf(name) };
    });
    return waiting() ?? [
        head({
            title, about: `${count(rows.length, 'stack')}. A stack is a set of services defined by one Compose file.`,
            actions: [mayDeployAny() && h('a.button.main', { href: '/deploy' }, 'Deploy a stack')],
        }),
        table('stacks', rows, columns,
            { key: row => row.name, label: 'Stacks', empty: 'There are no stacks yet. Deploy one from a Compose file.' }),
    ];
}
