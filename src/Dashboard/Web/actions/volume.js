// Changes of a volume that belongs to slots. Each takes an item of GET /orch/volumes.
import { get, post } from '../lib/api.js';
import { quote } from '../lib/shell.js';
import { status } from '../lib/status.js';
import { nodeName, sortedNodes } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { isShared } from '../lib/volumes.js';
import { act, ask } from '../parts/dialog.js';

const request = (name, verb, body, query) => post(`/orch/volumes/${encodeURIComponent(name)}/${verb}`, body, { query });

export const backUp = ({ Volume: { Name: name } }) =>
    act(`The backup of ${name} has started`, `orch volume backup ${quote(name)}`, () => request(name, 'backup'));

export const startRepository = ({ Volume: { Name: name } }) => ask({
    title: `Back up ${name} without its former snapshots?`, name, action: 'Back up', done: `The backup of ${name} has started`,
    text: 'This starts a new repository. If the storage is only unmounted, mount it instead: the snapshots are still there.',
    same: `orch volume backup --init ${quote(name)}`, run: () => request(name, 'backup', undefined, { init: 1 }),
});

export const verify = ({ Volume: { Name: name } }) =>
    act(`The test restore of ${name} has started`, `orch volume verify ${quote(name)}`, () => request(name, 'verify'));

export const cancelRestore = ({ Volume: { Name: name } }) =>
    act(`The restore of ${name} is cancelled`, `orch volume restore --cancel ${quote(name)}`, () => request(name, 'restore/cancel'));

export function move(row) {
    const { Name: name, Primary: primary } = row.Volume;
    const isTarget = node => node.Status.State === 'ready' && (node.Spec.Availability === 'active' || node.ID === primary);
    const nodes = sortedNodes().filter(isTarget).sort((a, b) => (a.ID === primary) - (b.ID === primary));
    ask({
        title: `Move ${name}`, action: 'Move',
        text: isShared(row)
            ? 'The new node will serve this folder. The tasks keep running where they are, and their calls wait during the final sync.'
            : 'The data is copied while the tasks keep running. They stop for the final sync, then start on the new node.',
        fields: () => h('label', 'Node', h('select', { name: 'node', required: true }, nodes.map(({ ID: id }) =>
            h('option', { value: id }, nodeName(id), id === primary && ' (current node: cancels a move)')))),
        same: ({ node }) => `orch volume move ${quote(name)} ${quote(nodeName(node))}`,
        done: ({ node }) => `Moving ${name} to ${nodeName(node)}`,
        run: ({ node }) => request(name, 'move', { Node: node }),
    });
}

/** The snapshots that the other volumes of the same tasks have of this instant. */
async function sameInstant(others, time) {
    const parts = [];
    for (const name of others) {
        const { Snapshots: all } = await get(`/orch/volumes/${encodeURIComponent(name)}/snapshots`);
        parts.push(...(all ?? []).filter(one => one.Time === time && !one.IsDump).map(one => ({ Name: name, Snapshot: one.ID })));
    }
    return parts;
}

/** From a snapshot { ID, Time }, or from the newest one. */
export function restore(row, snapshot) {
    const { Volume: { Name: name }, Group: group } = row;
    const effect = isShared(row) ? 'the tasks on all nodes keep running, and see' : 'the tasks restart with';
    const source = snapshot ? `the backup of ${new Date(snapshot.Time).toLocaleString()}` : 'the latest backup';
    const others = (status.volumes.value ?? []).map(other => other.Volume)
        .filter(volume => group?.includes(volume.Name) && volume.Policy?.Backup && !volume.Policy.Backup.Dump).map(volume => volume.Name);
    ask({
        title: `Restore ${name}?`, name, action: 'Restore', done: `${name} is being restored`,
        text: `After the download, ${effect} the data from ${source}. They will not see data written since then.`
            + (others.length > 0 ? ` This also applies to ${others.join(', ')}.` : ''),
        same: snapshot ? `orch volume restore ${quote(name)} ${quote(snapshot.ID.slice(0, 8))}` : `orch volume restore ${quote(name)}`,
        run: async () => {
            const parts = snapshot ? await sameInstant(others, snapshot.Time) : others.map(other => ({ Name: other, Snapshot: 'latest' }));
            return request(name, 'restore', { Snapshot: snapshot?.ID, With: parts.length > 0 ? parts : undefined });
        },
    });
}

export const abandon = ({ Volume: { Name: name } }) => ask({
    title: `Abandon the data of ${name}?`, name, action: 'Abandon', same: `orch volume abandon ${quote(name)}`,
    done: `${name} was abandoned`,
    text: 'The tasks continue without the unreachable data. If the volume’s node is lost, they start with an empty volume.',
    run: () => request(name, 'abandon'),
});
