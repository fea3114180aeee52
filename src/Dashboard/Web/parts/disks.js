// The volumes on the disks of the nodes. `found` is the result of stored(), and a row is { volume, node }.
import { remove } from '../lib/api.js';
import { volumePath } from '../lib/paths.js';
import { mayAdminister } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { stackOf } from '../lib/stacks.js';
import { usersOfVolume } from '../lib/storage.js';
import { h } from '../lib/view.js';
import { count, size } from '../lib/words.js';
import { ask } from './dialog.js';
import { nodeLink, stackLink } from './layout.js';
import { usedBy } from './storage.js';
import { table } from './table.js';
import { time } from './time.js';

export const isAnonymous = volume => 'com.docker.volume.anonymous' in (volume.Labels ?? {});

/** A standby copy or the base of backups, named VOLUME@KIND. No container can mount it. */
const isInternal = volume => volume.Name.includes('@');

/** The name of the volume of which this is a copy, if it is one. */
export const originalOf = volume => isInternal(volume) ? volume.Name.split('@')[0] : volume.Labels?.['orch.kept.volume'];

export const diskRows = ({ here, others }) => [here, ...others].flatMap(node => node.volumes.map(volume => ({ volume, node })));

/** The rows by name of those local volumes that several nodes have. Each node has its own data under that name. */
export const duplicates = rows => new Map([...Map.groupBy(rows.filter(row => row.volume.Driver === 'local'), row => row.volume.Name)]
    .filter(([, same]) => same.length > 1 && !isInternal(same[0].volume)));

export const duplicateNote = ([name, rows]) => h('p.away', { key: name },
    h('a', { href: volumePath(name) }, name),
    ` is on ${rows.length > 4 ? count(rows.length, 'node') : new Intl.ListFormat('en-GB').format(rows.map(row => row.node.node))}.`,
    ' These are separate volumes with different data. Check which one you need before you remove any.');

export function diskTable(rows, { here, others }) {
    const twice = duplicates(rows);
    const usersOf = ({ volume, node }) => node === here ? usersOfVolume(volume, here.containers) : [];
    const isUnused = row => usersOf(row).length === 0 && !(row.volume.UsageData?.RefCount > 0);
    const users = row => {
        if (isUnused(row) || usersOf(row).length > 0) return usedBy(usersOf(row), []);
        if (isInternal(row.volume)) return `The volume ${originalOf(row.volume)}`;
        return row.node === here ? 'A service' : usedBy([], [{ ...row.node, users: row.volume.UsageData.RefCount }]);
    };
    const name = ({ volume }) => [
        h('a', { href: volumePath(volume.Name) }, isAnonymous(volume) ? volume.Name.slice(0, 12) : volume.Name),
        isAnonymous(volume) && [' ', h('span.tag', 'anonymous')],
        twice.has(volume.Name) && [' ', h('span.tag.waits', `on ${twice.get(volume.Name).length} nodes`)],
    ];
    return table('volumes', rows, [
        { name: 'Volume', by: ({ volume }) => volume.Name, show: name },
        others.length > 0 && { name: 'Node', by: ({ node }) => node.node, show: ({ node }) => nodeLink(node.id, node.node) },
        {
            name: 'Size', class: 'end', by: ({ volume }) => volume.size,
            show: ({ volume }) => volume.size < 0 ? h('span.soft', 'unknown') : size(volume.size),
        },
        { name: 'Used by', show: users },
        { name: 'Stack', by: ({ volume }) => stackOf(volume.Labels), show: ({ volume }) => stackLink(stackOf(volume.Labels)) },
        { name: 'Driver', by: ({ volume }) => volume.Driver, show: ({ volume }) => volume.Driver },
        { name: 'Created', by: ({ volume }) => volume.CreatedAt, show: ({ volume }) => time(volume.CreatedAt) },
        mayAdminister() && {
            name: 'Actions', isPlain: true, class: 'end', show: row => isUnused(row)
                && h('button.risky', { 'aria-label': `Remove ${row.volume.Name}`, onclick: () => removeVolume(row, here) }, 'Remove'),
        },
    ], { key: ({ volume, node }) => `${node.id} ${volume.Name}`, label: 'Volumes on disks', empty: 'There are no volumes.' });
}

const removeVolume = ({ volume, node }, here) => ask({
    title: `Remove the volume ${volume.Name} on ${node.node}?`, name: volume.Name, action: 'Remove',
    text: `Its data is permanently deleted${volume.size >= 0 ? `: ${size(volume.size)}` : ''}.`,
    same: node === here ? `orch volume rm ${quote(volume.Name)}` : `orch volume rm --node ${quote(node.node)} ${quote(volume.Name)}`,
    done: `The volume ${volume.Name} was removed`,
    run: async () => {
        const name = encodeURIComponent(volume.Name);
        await remove(node === here ? `/volumes/${name}` : `/orch/nodes/${node.id}/volumes/${name}`);
        node.volumes = node.volumes.filter(other => other !== volume); // other nodes are asked only once
    },
});
