// The volumes of all nodes, and the backups of the cluster.
import { backUpCluster } from '../actions/node.js';
import { post } from '../lib/api.js';
import { live } from '../lib/live.js';
import { volumePath } from '../lib/paths.js';
import { problemsOf } from '../lib/problems.js';
import { mayAdminister, mayReadCluster } from '../lib/session.js';
import { problems, status } from '../lib/status.js';
import { isListed, usersOfVolume } from '../lib/storage.js';
import { h } from '../lib/view.js';
import { count, size } from '../lib/words.js';
import { command } from '../parts/command.js';
import { ask } from '../parts/dialog.js';
import { diskRows, diskTable, duplicateNote, duplicates, isAnonymous } from '../parts/disks.js';
import { facts } from '../parts/facts.js';
import { button, card, errorNote, head } from '../parts/layout.js';
import { lastBackup, lastVerified, ownedNode, ownedSize, ownedUsers, standbys } from '../parts/owned.js';
import { problemList } from '../parts/problems.js';
import { missingNodes, stored } from '../parts/storage.js';
import { table } from '../parts/table.js';
import { time } from '../parts/time.js';
import { clusterBackup } from '../parts/vitals.js';

export const title = 'Volumes';

const ownedColumns = disks => [
    { name: 'Volume', by: row => row.Volume.Name, show: row => h('a', { href: volumePath(row.Volume.Name) }, row.Volume.Name) },
    { name: 'Node', by: row => row.Names?.[row.Volume.Primary], show: ownedNode },
    { name: 'Size', class: 'end', show: row => ownedSize(row, disks) },
    { name: 'Used by', show: ownedUsers },
    { name: 'Standby copies', show: standbys },
    { name: 'Last backup', by: row => row.Volume.Status?.Backup?.Instant, show: lastBackup },
    { name: 'Verified', by: row => row.Volume.Status?.Verification?.Instant, show: lastVerified },
];

export function open(view) {
    const found = stored(view, ['volume', 'container'], '');
    view.show(() => {
        const { here } = found;
        const owned = (status.volumes.value ?? []).filter(row => isListed(row.Volume));
        const rows = here ? diskRows(found) : [];
        // Named volumes are removed one by one: an unused one may be the only copy of a database.
        const unused = here?.volumes.filter(volume => isAnonymous(volume) && usersOfVolume(volume, here.containers).length === 0) ?? [];
        return [
            head({
                title, about: 'A volume keeps its data when containers are replaced.',
                actions: [
                    mayAdminister() && unused.length > 0
                        && button('Remove unused anonymous volumes', () => prune(unused, here.node), 'risky'),
                ],
            }),
            errorNote(status.volumes.error),
            problemList(problemsOf(problems(), 'volume')),
            [...duplicates(rows, found)].map(duplicateNote),
            (owned.length > 0 || !mayReadCluster()) && card('Service volumes', null,
                table('owned volumes', owned, ownedColumns(rows), {
                    key: row => row.Volume.Name, label: 'Service volumes', empty: 'Your services have no volumes.',
                })),
            mayReadCluster() && card('Volumes on each node', null,
                here ? [diskTable(rows, found), missingNodes(found)] : h('p.empty', view.problem || 'Loading…')),
            live.isKnown && mayReadCluster() && stateBackup(),
        ];
    });
}

function stateBackup() {
    const { isSetUp, newest, error, repository } = clusterBackup();
    return card('Cluster state backup', repository && mayAdminister() && button('Back up now', backUpCluster, 'quiet'), isSetUp
        ? facts([
            ['Repository', repository ? h('code', repository.To) : 'A directory on this manager'],
            ['Schedule (UTC)', repository?.Schedule && h('code', repository.Schedule)], ['Last backup', newest && time(newest)],
            ['State', error ? h('span.failure', error) : 'No failed or overdue backups'],
        ])
        : h('div.body', h('p', 'Services, secrets and settings are not backed up. To set up backups, run:'),
            command('orch swarm update --backup-to REPOSITORY --backup-password SECRET')));
}

const prune = (unused, node) => ask({
    title: `Remove ${count(unused.length, 'anonymous volume')} on ${node}?`, name: count(unused.length, 'volume'), action: 'Remove',
    text: `No container uses them. This permanently deletes ${size(unused.reduce((sum, one) => sum + Math.max(0, one.size), 0))}.`,
    same: 'orch volume prune', done: 'The unused anonymous volumes were removed', run: () => post('/volumes/prune'),
});
