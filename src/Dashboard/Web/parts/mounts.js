// The sources that a stack mounts, and which of them have data.
import { get } from '../lib/api.js';
import { volumePath } from '../lib/paths.js';
import { poll } from '../lib/poll.js';
import { h } from '../lib/view.js';
import { size } from '../lib/words.js';
import { errorNote, serviceLink } from './layout.js';
import { lastBackup, ownedNode, standbys } from './owned.js';
import { table } from './table.js';

const unknown = () => h('span.soft', 'unknown');

const user = ({ Service: service, Target: target, ReadOnly: isReadOnly }) => h('div', { key: `${service} ${target}` },
    serviceLink(service, service), target && [' ', h('code', target)], isReadOnly && ' (read-only)');

const columns = [
    { name: 'Source', by: row => row.Source, show: row => h('code', row.Source) },
    { name: 'Kind', by: row => row.Kind, show: row => row.Kind },
    { name: 'Volume', show: row => row.Owned ? h('a', { href: volumePath(row.Volume) }, row.Volume) : row.Volume },
    { name: 'Node', show: row => row.Owned && ownedNode(row.Owned) },
    { name: 'Size', class: 'end', by: row => row.SizeBytes, show: row => Number.isFinite(row.SizeBytes) ? size(row.SizeBytes) : unknown() },
    { name: 'Written', show: row => ({ true: 'yes', false: 'no' })[row.IsWritten] ?? unknown() },
    { name: 'Standby copies', show: row => row.Owned && standbys(row.Owned) },
    { name: 'Last backup', show: row => row.Owned && lastBackup(row.Owned) },
    { name: 'Used by', show: row => row.Users?.length > 0 ? row.Users.map(user) : h('span.soft', 'no service') },
];

/** Polls them while `isWanted()`. Returns a function that draws them. */
export function followMounts({ signal }, stack, isWanted) {
    const read = () => get(`/orch/stacks/${encodeURIComponent(stack)}/sources`, { signal });
    const sources = poll(read, { every: 5_000, signal, isWanted });
    return () => [
        errorNote(sources.error),
        sources.value === null && h('p.empty', 'Your role may not view the mounts.'),
        sources.value && table('mounts', sources.value, columns, {
            key: row => `${row.Kind} ${row.Source} ${row.Volume}`, label: 'Mounts', empty: 'This stack has no mounts.',
        }),
    ];
}
