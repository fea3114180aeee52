// One volume: its node, copies and backups, and every disk that has its name.
import { backUp, cancelRestore, move, restore, startRepository, verify } from '../actions/volume.js';
import { get } from '../lib/api.js';
import { live } from '../lib/live.js';
import { poll } from '../lib/poll.js';
import { problemsOf } from '../lib/problems.js';
import { mayAdminister, mayChangeVolume, mayReadCluster } from '../lib/session.js';
import { problems, status } from '../lib/status.js';
import { h } from '../lib/view.js';
import { isRestoring, isShared } from '../lib/volumes.js';
import { duration, size } from '../lib/words.js';
import { diskRows, diskTable, duplicateNote, duplicates, originalOf } from '../parts/disks.js';
import { facts } from '../parts/facts.js';
import { button, card, errorNote, head } from '../parts/layout.js';
import { lastBackup, lastVerified, ownedNode, ownedSize, ownedUsers, standbys } from '../parts/owned.js';
import { problemList } from '../parts/problems.js';
import { missingNodes, stored } from '../parts/storage.js';
import { table } from '../parts/table.js';
import { time } from '../parts/time.js';

/** Listing snapshots starts restic and may cost a fee, so a list that no backup has outdated is kept long. */
const listInterval = 600_000;
const retryInterval = 60_000;

export const title = view => view.params.id;

const parents = [['Volumes', '/volumes']];

export function open(view) {
    const { id: name } = view.params;
    const found = stored(view, ['volume', 'container'], name.split('@')[0]);
    const record = () => status.volumes.value?.find(row => row.Volume.Name === name);
    const snapshots = followSnapshots(view, record);
    view.show(() => {
        const row = record();
        const rows = found.here ? diskRows(found).filter(({ volume }) => volume.Name === name || originalOf(volume) === name) : [];
        if (!row && rows.length === 0)
            return [head({ parents, title: name, about: describeAbsence(found) }), errorNote(status.volumes.error), missingNodes(found)];
        return [
            head({
                parents, title: name, actions: row ? actions(row) : [],
                about: !row ? 'This volume is not owned by a service replica, so it is not moved or backed up.'
                    : isShared(row) && 'This is a shared folder: one node has its data, and serves it to the tasks on all nodes.',
            }),
            problemList(problemsOf(problems(), 'volume', [name])),
            [...duplicates(rows, found)].map(duplicateNote),
            row && h('div.columns', { key: 'record' }, data(row, rows), backups(row)),
            mayUseBackups(row) && card('Snapshots', null, snapshotTable(row, snapshots)),
            mayReadCluster() && card('Volumes on each node', null,
                found.here ? [diskTable(rows, found), missingNodes(found)] : h('p.empty', view.problem || 'Loading…')),
        ];
    });

    function describeAbsence({ here, others, problem, isCurrent }) {
        const awaitsRecords = live.state === 'connecting' || (live.isKnown && status.volumes.value === undefined);
        if (!mayReadCluster())
            return awaitsRecords ? 'Loading…' : 'No service of your stacks has a volume with this name.';
        if (awaitsRecords || !here || !isCurrent)
            return view.problem || 'Loading…';
        const isComplete = !problem && !others.some(node => node.problem);
        return isComplete ? 'This volume does not exist. It may have been removed.' : 'No node that responds has this volume.';
    }
}

const mayUseBackups = row => Boolean(row?.Volume.Policy?.Backup) && mayChangeVolume(row.Volume.Name);

function followSnapshots({ params: { id: name }, signal }, record) {
    let hasFailed = false;
    const list = async () => {
        hasFailed = true;
        const listing = await get(`/orch/volumes/${encodeURIComponent(name)}/snapshots`, { signal });
        hasFailed = false;
        return listing;
    };
    const subject = () => {
        const { Policy: policy, Status: { Backup: last } = {} } = record()?.Volume ?? {};
        return JSON.stringify([policy?.Backup?.To, last?.Snapshot, last?.MissingSnapshot]);
    };
    return poll(list, { every: () => hasFailed ? retryInterval : listInterval, signal, subject, isWanted: () => mayUseBackups(record()) });
}

const actions = row => [
    mayUseBackups(row) && [button('Back up now', () => backUp(row)), button('Verify now', () => verify(row))],
    isRestoring(row) ? mayChangeVolume(row.Volume.Name) && button('Cancel restore', () => cancelRestore(row))
        : mayAdminister() && button('Move', () => move(row)),
];

/** The outcome of a restore, until the volume's next epoch. */
function lastRestore(row) {
    const { Restore: request, Origin: origin, Status: { DataFrom: from } = {} } = row.Volume;
    if (request?.Error)
        return `Not restored: ${request.Error}`;
    return !isRestoring(row) && origin?.Kind === 'restore' && ['Finished', from && [', with the data of ', time(from)]];
}

function data(row, disks) {
    const { Copies: copies, Data: mode, Every: every } = row.Volume.Policy ?? {};
    const follows = copies > 0 || (mode ?? status.info.value?.Swarm?.Cluster?.Spec?.Orchestration?.VolumeData) === 'follow';
    const placement = isShared(row) ? ['When a task moves', 'It mounts the same folder on its new node']
        : ['When its task moves', follows ? 'The data moves with it' : 'The data stays on its node'];
    return card('Data', null, facts([
        [isShared(row) ? 'Served by' : 'Node', ownedNode(row)], ['Size', ownedSize(row, disks)], ['Used by', ownedUsers(row)], placement,
        ['Last restore', lastRestore(row)], ['Standby copies', standbys(row)], ['Copied every', copies > 0 && every && duration(every)],
    ]));
}

function backups(row) {
    const policy = row.Volume.Policy?.Backup;
    const hasVanished = policy && row.Volume.Status?.Backup?.MissingSnapshot;
    const restart = hasVanished && mayAdminister() && button('Start a new repository', () => startRepository(row), 'quiet last');
    return card('Backups', restart, !policy ? h('p.empty', 'No backups. To enable them, set x-orch.backup in the stack file.') : facts([
        ['Last backup', lastBackup(row)], ['Last verified', lastVerified(row)], ['Repository', h('code', policy.To)],
        ['Schedule (UTC)', policy.Schedule ? h('code', policy.Schedule) : 'Manual only'],
        ['Verify schedule (UTC)', policy.Verify ? h('code', policy.Verify) : 'Manual only'],
        ['Contents', policy.Dump ? ['The output of ', h('code', policy.Dump.join(' '))] : 'The files'],
        ['Retention', Object.entries(policy.Keep ?? {}).map(([period, number]) => `${number} ${period}`).join(', ') || 'All snapshots'],
    ]));
}

const snapshotTable = (row, { value, error }) => error || !value ? h('p.empty', error || 'Reading the repository…')
    : table('snapshots', value.Snapshots ?? [], [
    { name: 'Snapshot', show: one => [h('code', one.ID.slice(0, 8)), one.IsIncomplete && [' ', h('span.tag.waits', 'incomplete')],
        one.IsRequested && [' ', h('span.tag', 'manual')]] },
    { name: 'Time', by: one => -Date.parse(one.Time), show: one => time(one.Time) },
    { name: 'Node', show: one => one.Node },
    { name: 'Size', class: 'end', show: one => one.IsDump ? 'dump' : one.IsEmpty ? 'empty' : size(one.SizeBytes ?? 0) },
    {
        name: 'Actions', isPlain: true, class: 'end',
        show: one => !one.IsDump
            && h('button', { 'aria-label': `Restore ${one.ID.slice(0, 8)}`, onclick: () => restore(row, one) }, 'Restore'),
    },
], { key: one => one.ID, label: 'Snapshots', empty: 'The repository has no snapshots of this volume.' });
