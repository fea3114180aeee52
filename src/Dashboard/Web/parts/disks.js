// The volumes on the disks of the nodes. `found` is the result of stored(), and a row is { volume, node }.
import { removeVolume } from '../actions/disk.js';
import { live } from '../lib/live.js';
import { volumePath } from '../lib/paths.js';
import { mayAdminister } from '../lib/session.js';
import { stackOf } from '../lib/stacks.js';
import { isJob, replicasOf } from '../lib/states.js';
import { status } from '../lib/status.js';
import { usersOfVolume } from '../lib/storage.js';
import { h } from '../lib/view.js';
import { isHandingOver, isShared, servicesOf } from '../lib/volumes.js';
import { count, size } from '../lib/words.js';
import { nodeLink, stackLink } from './layout.js';
import { ownedUsers } from './owned.js';
import { usedBy } from './storage.js';
import { table } from './table.js';
import { time } from './time.js';

export const isAnonymous = volume => 'com.docker.volume.anonymous' in (volume.Labels ?? {});

/** A standby copy or the base of backups, named VOLUME@KIND. No container can mount it. */
const isInternal = volume => volume.Name.includes('@');

/** The name of the volume of which this is a copy, if it is one. */
export const originalOf = volume => isInternal(volume) ? volume.Name.split('@')[0] : volume.Labels?.['orch.kept.volume'];

export const diskRows = ({ here, others }) => [here, ...others].flatMap(node => node.volumes.map(volume => ({ volume, node })));

const recordOf = name => status.volumes.value?.find(record => record.Volume.Name === name);

/** The cluster's record of the row's volume, if the row is its primary. */
const recordOfPrimary = ({ volume, node }) => recordOf(volume.Name)?.Volume.Primary === node.id ? recordOf(volume.Name) : null;

/** The names of the services whose data the row is, if all of them are stopped or scaled to zero. */
function stoppedUsers(row) {
    const record = recordOfPrimary(row);
    const services = (record ? servicesOf(record) : []).map(id => live.services.get(id)).filter(Boolean);
    const isIdle = replicasOf(services).every(number => number === 0) && !services.some(one => one.AutoscaleStatus || isJob(one));
    return isIdle ? services.map(service => service.Spec.Name) : [];
}

/** The rows by name of those local volumes that several nodes have. Each node has its own data under that name. */
export function duplicates(rows, found) {
    const local = found.isCurrent ? rows.filter(({ volume }) => volume.Driver === 'local' && !isInternal(volume)) : [];
    const isSettled = name => !recordOf(name) || !isHandingOver(recordOf(name));
    return new Map([...Map.groupBy(local, row => row.volume.Name)].filter(([name, same]) => same.length > 1 && isSettled(name)));
}

export const duplicateNote = ([name, rows]) => h('p.away', { key: name },
    h('a', { href: volumePath(name) }, name),
    ` is on ${rows.length > 4 ? count(rows.length, 'node') : new Intl.ListFormat('en-GB').format(rows.map(row => row.node.node))}.`,
    ' These are separate volumes with different data. Check which one you need before you remove any.');

export function diskTable(rows, found) {
    const { here, others } = found;
    const twice = duplicates(rows, found);
    const usersOf = ({ volume, node }) => node === here ? usersOfVolume(volume, here.containers) : [];
    const isUnused = row => usersOf(row).length === 0 && !(row.volume.UsageData?.RefCount > 0);
    const users = row => {
        const record = recordOfPrimary(row);
        if (record && servicesOf(record).length > 0 && (isShared(record) || usersOf(row).length === 0))
            return ownedUsers(record);
        if (isUnused(row) || usersOf(row).length > 0)
            return usedBy(usersOf(row), []);
        if (isInternal(row.volume))
            return `The volume ${originalOf(row.volume)}`;
        return row.node === here ? 'A service' : usedBy([], [{ ...row.node, users: row.volume.UsageData.RefCount }]);
    };
    const removal = row => {
        const stopped = stoppedUsers(row);
        const onclick = () => removeVolume(row, { isHere: row.node === here, stopped });
        return (isUnused(row) || stopped.length > 0) && h('button.risky', { 'aria-label': `Remove ${row.volume.Name}`, onclick }, 'Remove');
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
        mayAdminister() && { name: 'Actions', isPlain: true, class: 'end', show: removal },
    ], { key: ({ volume, node }) => `${node.id} ${volume.Name}`, label: 'Volumes on disks', empty: 'There are no volumes.' });
}
