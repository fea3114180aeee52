// The four facts at the top of the overview: nodes, quorum, certificates and backups.
import { live } from '../lib/live.js';
import { needsPerson, worded } from '../lib/problems.js';
import { problems, status } from '../lib/status.js';
import { isListed } from '../lib/storage.js';
import { h } from '../lib/view.js';
import { capitalized, count, memory } from '../lib/words.js';
import { icon } from './icon.js';
import { managerCount } from './nodes.js';
import { time } from './time.js';

export const vitals = () => h('ul.vitals', { key: 'vitals' },
    vital('Nodes', 'nodes', '/nodes', nodes()),
    vital('Quorum', 'quorum', '/nodes', quorum()),
    vital('Certificates', 'secrets', '/routes', certificates()),
    vital('Backups', 'backups', '/volumes', backups()));

/** A fact is [tone, value, explanation]. */
const vital = (name, symbol, href, [tone, value, explanation]) => h('li', { key: name },
    h('a.card', { href, class: tone }, h('span.name', icon(symbol), name), h('b', value), h('span.soft', explanation)));

const backupCodes = ['BackupFailing', 'BackupFailed', 'BackupOverdue', 'BackupSecretMissing', 'BackupUnsupported',
    'BackupRepositoryMissing', 'BackupRepositoryUnreadable', 'BackupVerifyFailed'];

/** The worst problem that has one of these codes. */
const problemWith = (...codes) => problems().find(problem => codes.includes(problem.Code));

/** A fact has the tone of its problem. It is grey if that is silenced, or if the manager reports no problems. */
const toneOf = (problem, otherwise) => !problem ? live.problems ? otherwise : 'ended'
    : !needsPerson(problems().find(cause => cause.Key === problem.CausedBy) ?? problem) ? 'ended' : problem.Severity === 'critical' ? 'fails' : 'waits';

const unknown = ({ value, error }) => ['ended', value === undefined && !error ? '…' : 'Unknown', error];

function nodes() {
    const all = [...live.nodes.values()];
    const ready = all.filter(node => node.Status.State === 'ready');
    const sum = member => ready.reduce((total, node) => total + (node.Description?.Resources?.[member] ?? 0), 0);
    const resting = ready.filter(node => node.Spec.Availability !== 'active').length;
    return [
        ready.length < all.length ? 'waits' : 'runs', `${ready.length} of ${all.length} ready`,
        resting > 0 ? `${resting} drained or paused` : `${count(sum('NanoCPUs') / 1e9, 'CPU')}, ${memory(sum('MemoryBytes'))} of memory`,
    ];
}

function quorum() {
    const problem = problemWith('NoLeader', 'QuorumAtRisk');
    const managers = [...live.nodes.values()].filter(node => node.ManagerStatus).length;
    const explanation = problem ? worded(problem.Summary, problem)
        : managers < 3 ? 'Use 3 to tolerate a failure' : `${Math.floor(managers / 2) + 1} needed for quorum`;
    return [toneOf(problem, managers < 3 ? 'ended' : 'runs'), managerCount(), explanation];
}

function certificates() {
    if (!status.routes.value)
        return unknown(status.routes);
    const all = [...new Map(status.routes.value.filter(row => row.Certificate).map(row => [row.Route.Host, row.Certificate])).values()];
    if (all.length === 0)
        return ['ended', 'None', 'No route uses HTTPS'];
    const ends = all.map(one => one.NotAfter).filter(end => Date.parse(end) > Date.now()).sort();
    const problem = problemWith('CertificateMissing', 'CertificateExpired', 'CertificateNotRenewed');
    return [
        toneOf(problem, ends.length < all.length ? 'starts' : 'runs'),
        ends.length < all.length ? `${ends.length} of ${all.length} valid` : `${all.length} valid`,
        ends.length > 0 ? ['Next expiry ', time(ends[0])] : 'None issued yet',
    ];
}

/** The cluster's own backup: { isSetUp, newest, error, repository }. Only backups into a folder report their time. */
export function clusterBackup() {
    const [folder, repository] = [status.health.value?.Backups, status.info.value?.Swarm?.Cluster?.Spec?.Backup];
    const failing = [...live.nodes.values()].flatMap(node => node.Status.Conditions ?? []).find(one => one.Type === 'BackupFailing');
    return { isSetUp: Boolean(folder ?? repository), newest: folder?.Newest, error: folder?.Problem || failing?.Message, repository };
}

function backups() {
    if (status.volumes.value === undefined || status.health.value === undefined)
        return unknown(status.volumes);
    const volumes = (status.volumes.value ?? []).map(row => row.Volume)
        .filter(volume => (volume.Users?.length > 0 || volume.Share) && isListed(volume));
    const saved = volumes.filter(volume => volume.Policy?.Backup).map(volume => volume.Status?.Backup ?? {});
    const cluster = clusterBackup();
    if (saved.length === 0 && !cluster.isSetUp)
        return ['ended', 'Not set up',
            volumes.length > 0 ? `${count(volumes.length, 'volume')} without a backup` : 'The cluster has no backup'];
    const covered = capitalized([
        volumes.length > 0 && (saved.length < volumes.length ? `${saved.length} of ` : '') + count(volumes.length, 'volume'),
        `cluster state ${!cluster.isSetUp ? 'not backed up' : cluster.newest ? 'included' : cluster.error ? 'failing' : 'scheduled'}`,
    ].filter(Boolean).join(', '));
    const problem = problemWith(...backupCodes);
    if (problem)
        return [toneOf(problem), 'Failing', covered];
    const made = saved.filter(backup => backup.Instant).length;
    const unplanned = saved.length < volumes.length ? `, ${volumes.length - saved.length} not set up` : '';
    if (made < saved.length)
        return ['starts', `${made} of ${count(volumes.length, 'volume')}`, `${saved.length - made} not backed up yet${unplanned}`];
    // Everything that has backups is at least as recent as the oldest of them.
    const [oldest] = [...saved.map(backup => backup.Instant), cluster.newest].filter(Boolean).sort();
    return [saved.length < volumes.length || !live.problems ? 'ended' : 'runs', oldest ? time(oldest) : 'Scheduled', covered];
}
