// The volumes that belong to slots: their nodes, moves, standby copies, backups and problems.
import { get } from '../lib/api.js';
import { h } from '../lib/view.js';
import { size, time } from '../lib/words.js';
import { table } from './table.js';

const pause = 2_000;

/** Keeps `volumes` up to date until the page is left. The manager's watch does not have them. */
export function owned(view) {
    const found = { volumes: [], problem: '' };
    const ask = async () => {
        try {
            if (!document.hidden)
                Object.assign(found, { volumes: await get('/orch/volumes', { signal: view.signal }), problem: '' });
        } catch (failure) {
            // A worker and an older manager know no owned volumes.
            const knowsNone = failure.isUnknownRoute || (failure.status === 503 && found.volumes.length === 0);
            found.problem = knowsNone ? '' : `The state of the volumes that belong to slots is not known: ${failure.message}`;
        }
        if (view.signal.aborted)
            return;
        view.refresh();
        setTimeout(ask, pause);
    };
    ask();
    return found;
}

export const ownedVolumes = ({ volumes, problem }) => (volumes.length > 0 || problem) && h('section', { key: 'owned', 'aria-labelledby': 'owned' },
    h('h2', { id: 'owned' }, 'Volumes that belong to slots'),
    problem && h('p.problem', { role: 'alert' }, problem),
    volumes.flatMap(row => (row.Problems ?? []).map(text => h('p.problem', text))),
    volumes.length > 0 && table('owned volumes', volumes, columns, { key: row => row.Volume.Name, label: 'Volumes that belong to slots', empty: '' }));

const nameOf = (row, id) => row.Names?.[id] ?? id;
const nodeLink = (row, id) => h('a', { href: `/nodes/${encodeURIComponent(id)}` }, nameOf(row, id));
const sizeOf = row => row.Volume.Status?.SizeBytes ?? -1;

const columns = [
    { name: 'Name', by: row => row.Volume.Name, show: row => row.Volume.Name },
    { name: 'On', by: row => nameOf(row, row.Volume.Primary), show: row => [nodeLink(row, row.Volume.Primary), move(row)] },
    { name: 'Size', class: 'end', by: sizeOf, show: row => sizeOf(row) < 0 ? h('span.soft', 'unknown') : size(sizeOf(row)) },
    { name: 'Used by', show: users },
    { name: 'Standby copies', show: standbys },
    { name: 'Last backup', by: row => row.Volume.Status?.Backup?.Instant, show: row => backup(row.Volume) },
];

function move(row) {
    const { Move: wanted, Status: status } = row.Volume;
    if (!wanted || wanted.IsCancelled)
        return null;
    const progress = status?.Move?.Number === wanted.Number ? status.Move : {};
    const step = wanted.IsFinal ? 'the last changes' : progress.TotalBytes > 0 ? `${size(progress.CopiedBytes ?? 0)} of ${size(progress.TotalBytes)}` : '';
    return [', moving to ', nodeLink(row, wanted.Target), step && h('span.soft', ` (${step})`)];
}

function users(row) {
    const all = row.Volume.Users ?? [];
    return all.length === 0 ? h('span.soft', 'no service') : all.map(({ ServiceID: id, Slot: slot }, at) =>
        [at > 0 && ', ', h('a', { href: `/services/${encodeURIComponent(nameOf(row, id))}` }, `${nameOf(row, id)}.${slot}`)]);
}

function standbys(row) {
    const { Standbys: nodes = [], Status: status, Epoch: epoch } = row.Volume;
    return nodes.length === 0 ? h('span.soft', 'none') : nodes.map(id => {
        const instant = status?.Standbys?.find(standby => standby.Node === id && standby.Epoch === epoch)?.Instant;
        return h('div', { key: id }, nodeLink(row, id), ', ', instant ? time(instant) : h('span.soft', 'no copy yet'));
    });
}

function backup({ Policy: policy, Status: status }) {
    const last = status?.Backup ?? {};
    const fault = policy?.Backup && (last.Error ? 'failing' : last.IsOverdue && 'overdue');
    return [last.Instant ? time(last.Instant) : h('span.soft', policy?.Backup ? 'never' : 'not set up'), fault && [' ', h('span.tag.fails', fault)]];
}
