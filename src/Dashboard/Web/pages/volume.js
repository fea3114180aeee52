// One volume: its node, copies and backups, and every disk that has its name.
import { backUp, cancelRestore, move, restore, verify } from '../actions/volume.js';
import { get } from '../lib/api.js';
import { poll } from '../lib/poll.js';
import { problemsOf } from '../lib/problems.js';
import { mayAdminister, mayReadCluster } from '../lib/session.js';
import { problems, status } from '../lib/status.js';
import { h } from '../lib/view.js';
import { duration, size } from '../lib/words.js';
import { diskRows, diskTable, duplicateNote, duplicates, originalOf } from '../parts/disks.js';
import { facts } from '../parts/facts.js';
import { button, card, head } from '../parts/layout.js';
import { isRestoring, lastBackup, lastVerified, ownedNode, ownedSize, ownedUsers, standbys } from '../parts/owned.js';
import { problemList } from '../parts/problems.js';
import { missingNodes, stored } from '../parts/storage.js';
import { table } from '../parts/table.js';
import { time } from '../parts/time.js';

export const title = view => view.params.id;

export function open(view) {
    const { params: { id: name }, signal } = view;
    const found = stored(view, ['volume', 'container']);
    const record = () => status.volumes.value?.find(row => row.Volume.Name === name);
    // Listing starts restic and may cost a fee, so it is repeated only after a new backup.
    const newest = () => record()?.Volume.Status?.Backup?.Snapshot ?? '';
    let listed = null;
    const snapshots = poll(() => {
        listed = newest();
        return get(`/orch/volumes/${encodeURIComponent(name)}/snapshots`, { signal });
    }, { every: 1_000, signal, isWanted: () => mayAdminister() && Boolean(record()?.Volume.Policy?.Backup) && listed !== newest() });
    view.show(() => {
        const row = record();
        const rows = found.here ? diskRows(found).filter(({ volume }) => volume.Name === name || originalOf(volume) === name) : [];
        const hasBackups = Boolean(row?.Volume.Policy?.Backup);
        return [
            head({
                parents: [['Volumes', '/volumes']], title: name,
                about: !row && rows.length > 0 && 'This volume is not owned by a service replica, so it is not moved or backed up.',
                actions: row && mayAdminister()
                    ? [hasBackups && button('Back up now', () => backUp(row)), hasBackups && button('Verify now', () => verify(row)),
                        isRestoring(row) ? button('Cancel restore', () => cancelRestore(row)) : button('Move', () => move(row))] : [],
            }),
            problemList(problemsOf(problems(), 'volume', [name])),
            [...duplicates(rows)].map(duplicateNote),
            row && h('div.columns', { key: 'record' }, data(row, rows), backups(row)),
            hasBackups && mayAdminister() && card('Snapshots', null, snapshotTable(row, snapshots)),
            mayReadCluster() && card('Volumes on each node', null,
                found.here ? [diskTable(rows, found), missingNodes(found)] : h('p.empty', view.problem || 'Loading…')),
        ];
    });
}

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
    return card('Data', null, facts([
        ['Node', ownedNode(row)], ['Size', ownedSize(row, disks)], ['Used by', ownedUsers(row)],
        ['When its task moves', follows ? 'The data moves with it' : 'The data stays on its node'],
        ['Last restore', lastRestore(row)], ['Standby copies', standbys(row)], ['Copied every', copies > 0 && every && duration(every)],
    ]));
}

function backups(row) {
    const policy = row.Volume.Policy?.Backup;
    return card('Backups', null, !policy ? h('p.empty', 'No backups. To enable them, set x-orch.backup in the stack file.') : facts([
        ['Last backup', lastBackup(row)], ['Last verified', lastVerified(row)], ['Repository', h('code', policy.To)],
        ['Schedule (UTC)', policy.Schedule ? h('code', policy.Schedule) : 'Manual only'],
        ['Verify schedule (UTC)', policy.Verify ? h('code', policy.Verify) : 'Manual only'],
        ['Contents', policy.Dump ? ['The output of ', h('code', policy.Dump.join(' '))] : 'The files'],
        ['Retention', Object.entries(policy.Keep ?? {}).map(([period, number]) => `${number} ${period}`).join(', ') || 'All snapshots'],
    ]));
}

const snapshotTable = (row, { value, error }) => !value ? h('p.empty', error || 'Reading the repository…')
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
