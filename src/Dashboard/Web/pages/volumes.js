// The volumes of all nodes: what they hold, who uses them, and what may go.
import { post, remove } from '../lib/api.js';
import { session } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { stackOf } from '../lib/stacks.js';
import { usersOfVolume } from '../lib/storage.js';
import { h } from '../lib/view.js';
import { count, size, time } from '../lib/words.js';
import { ask } from '../parts/dialog.js';
import { owned, ownedVolumes } from '../parts/owned.js';
import { counted, rooms, stored, usedBy } from '../parts/storage.js';
import { table } from '../parts/table.js';

export const title = 'Volumes';

/** Docker's prune removes only volumes without a name of their own. */
const isAnonymous = volume => 'com.docker.volume.anonymous' in (volume.Labels ?? {});

export function open(view) {
    const found = stored(view, ['volume', 'container']);
    const records = owned(view);
    view.show(() => {
        const { here, others } = found;
        if (!here)
            return [h('h1', 'Volumes'), view.problem ? h('p.problem', { role: 'alert' }, view.problem) : h('p.empty', 'Asking the node…')];
        const isUnused = volume => here.volumes.includes(volume) ? usersOfVolume(volume, here.containers).length === 0 : volume.UsageData?.RefCount === 0;
        const unused = here.volumes.filter(isUnused);
        const frees = unused.reduce((sum, volume) => sum + Math.max(0, volume.size), 0);
        const rows = [here, ...others].flatMap(node => node.volumes.map(volume => ({ volume, node })));
        return [
            h('header.head',
                h('div', h('h1', 'Volumes'), h('p', `${counted(rows.length, 'volume', found)}. A volume keeps its data when containers go. Unless it belongs to a slot, each node has its own, even under the same name.`)),
                !session.readOnly && unused.length > 0 && h('div.actions', h('button', { onclick: () => prune(unused, frees, here.node) }, `Remove the unused on ${here.node}${frees > 0 ? `, ${size(frees)}` : ''}`))),
            ownedVolumes(records),
            h('section', records.volumes.length > 0 && h('h2', 'On the nodes’ disks'), table('volumes', rows, columns(found), { key: ({ volume, node }) => `${node.id} ${volume.Name}`, label: 'Volumes', empty: 'There are no volumes.' })),
            rooms(found, 'volume', node => node.volumes, isUnused, volume => volume.size),
        ];
    });
}

const usersOf = ({ volume, node }, here) => node === here ? usersOfVolume(volume, here.containers) : [];

const columns = ({ here, others }) => [
    { name: 'Name', by: ({ volume }) => volume.Name, show: ({ volume }) => isAnonymous(volume) ? h('span', h('code', volume.Name.slice(0, 12)), h('span.soft', ' without a name')) : volume.Name },
    others.length > 0 && { name: 'On', by: ({ node }) => node.node, show: ({ node }) => h('a', { href: `/nodes/${node.id}` }, node.node) },
    { name: 'Size', class: 'end', by: ({ volume }) => volume.size, show: ({ volume }) => volume.size < 0 ? h('span.soft', 'unknown') : size(volume.size) },
    { name: 'Used by', by: row => -usersOf(row, here).length - (row.volume.UsageData?.RefCount ?? 0),
        show: row => usedBy(usersOf(row, here), row.node === here ? [] : [{ ...row.node, users: row.volume.UsageData?.RefCount ?? 0 }]) },
    { name: 'Stack', by: ({ volume }) => stackOf(volume.Labels), show: ({ volume }) => stackOf(volume.Labels) && h('a', { href: `/stacks/${encodeURIComponent(stackOf(volume.Labels))}` }, stackOf(volume.Labels)) },
    { name: 'Driver', by: ({ volume }) => volume.Driver, show: ({ volume }) => volume.Driver },
    { name: 'Made', by: ({ volume }) => volume.CreatedAt, show: ({ volume }) => time(volume.CreatedAt) },
    !session.readOnly && { name: 'Actions', isPlain: true, class: 'end', show: row => row.node === here && usersOf(row, here).length === 0
        && h('button', { 'aria-label': `Remove ${row.volume.Name}`, onclick: () => removeVolume(row.volume) }, 'Remove') },
].filter(Boolean);

const removeVolume = volume => ask({
    title: `Remove the volume ${volume.Name}?`, text: `Its data is lost for good${volume.size >= 0 ? `: ${size(volume.size)}` : ''}.`, name: volume.Name, action: 'Remove',
    same: `orch volume rm ${quote(volume.Name)}`, done: `The volume ${volume.Name} is removed`,
    run: () => remove(`/volumes/${encodeURIComponent(volume.Name)}`),
});

const prune = (unused, frees, node) => ask({
    title: `Remove ${count(unused.length, 'unused volume')} on ${node}?`, name: count(unused.length, 'volume'), action: 'Remove',
    text: `No container on this node uses them, not even a stopped one. Their data is lost for good, ${size(frees)}: ${unused.map(volume => volume.Name).join(', ')}.`,
    same: 'orch volume prune --all', done: 'The unused volumes are removed',
    run: () => post('/volumes/prune', undefined, { query: { filters: { all: ['true'] } } }),
});
