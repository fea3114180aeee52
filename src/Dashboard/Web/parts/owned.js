// The facts of a volume that belongs to slots. Each function takes an item of GET /orch/volumes.
import { live } from '../lib/live.js';
import { isRunning } from '../lib/slots.js';
import { h } from '../lib/view.js';
import { isBackingUp, isMoving, isRestoring } from '../lib/volumes.js';
import { count, size } from '../lib/words.js';
import { nodeLink, serviceLink } from './layout.js';
import { time } from './time.js';

const nameOf = (row, id) => row.Names?.[id] ?? id;

/** The steps of "orch volume ls". */
function restoreStep({ Status: status }) {
    if (!status?.Download)
        return 'restoring';
    const { Bytes: bytes = 0, TotalBytes: total = 0 } = status.Download;
    if (total === 0)
        return 'restoring: reading the repository';
    return bytes < total ? `restoring: ${size(bytes)} of ${size(total)} downloaded` : `restoring: verifying ${size(total)}`;
}

/** Its node, and the progress of a move or a restore. */
export function ownedNode(row) {
    const { Primary: primary, Move: move, Status: status } = row.Volume;
    const progress = status?.Move?.Number === move?.Number && status?.Move || {};
    const step = move?.IsFinal ? 'final sync'
        : progress.TotalBytes > 0 && `${size(progress.CopiedBytes ?? 0)} of ${size(progress.TotalBytes)}`;
    return [
        nodeLink(primary, nameOf(row, primary)),
        isMoving(row) && h('small', `moving to ${nameOf(row, move.Target)}`, step && ` (${step})`),
        isRestoring(row) && h('small', restoreStep(row.Volume)),
    ];
}

/** As measured on its node's disk, if `disks` from diskRows() has that. The record has the size at the last copy. */
export function ownedSize({ Volume: { Name: name, Primary: primary, Status: status } }, disks) {
    const measured = disks.find(({ volume, node }) => volume.Name === name && node.id === primary)?.volume.size;
    const bytes = measured >= 0 ? measured : status?.SizeBytes;
    return bytes >= 0 ? size(bytes) : h('span.soft', 'unknown');
}

/** '3 tasks on 3 nodes' */
function describeSharers(service) {
    const tasks = live.tasksOf(service).filter(task => isRunning(task) && live.nodes.get(task.NodeID)?.Status.State !== 'down');
    return `${count(tasks.length, 'task')} on ${count(new Set(tasks.map(task => task.NodeID)).size, 'node')}`;
}

export function ownedUsers(row) {
    const links = [
        ...(row.Volume.Users ?? []).map(({ ServiceID: id, Slot: slot }) => serviceLink(nameOf(row, id), `${nameOf(row, id)}.${slot}`)),
        ...(row.Volume.Share?.Services ?? []).map(id => [serviceLink(nameOf(row, id)), ` (${describeSharers(id)})`]),
    ];
    return links.length ? links.map((link, at) => [at > 0 && ', ', link]) : h('span.soft', 'no service');
}

export function standbys(row) {
    const { Standbys: nodes = [], Status: status, Epoch: epoch } = row.Volume;
    return nodes.length === 0 ? h('span.soft', 'none') : nodes.map(id => {
        const instant = status?.Standbys?.find(standby => standby.Node === id && standby.Epoch === epoch)?.Instant;
        return h('div', { key: id }, nodeLink(id, nameOf(row, id)), h('span.soft', ', ', instant ? time(instant) : 'no copy yet'),
            row.CannotFailOver && [' ', h('span.tag.fails', 'no failover')]);
    });
}

export function lastBackup(row) {
    const { Policy: policy, Status: status } = row.Volume;
    const last = status?.Backup ?? {};
    if (last.MissingSnapshot)
        return h('span.tag.fails', 'missing');
    const fault = policy?.Backup && (last.Error ? 'failing' : last.IsOverdue && 'overdue');
    return [last.Instant ? time(last.Instant) : h('span.soft', policy?.Backup ? 'never' : 'not set up'),
        fault && [' ', h('span.tag.fails', fault)], isBackingUp(row) && h('small', 'backing up…'),
        last.Waiting && h('small', last.Waiting)];
}

/** The last test restore that passed. */
export function lastVerified({ Volume: { Policy: policy, Status: status } }) {
    const test = status?.Verification ?? {};
    return !policy?.Backup ? h('span.soft', 'no backups') : [
        test.Instant && !status.Backup?.MissingSnapshot ? time(test.Instant) : h('span.soft', 'never'),
        test.Error && [' ', h('span.tag.fails', 'failing')],
    ];
}
