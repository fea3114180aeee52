// The page while the cluster is not known: before the first response, on a worker, or on a manager without a majority.
import { live } from '../lib/live.js';
import { worded } from '../lib/problems.js';
import { noLeader, status } from '../lib/status.js';
import { h } from '../lib/view.js';
import { capitalized } from '../lib/words.js';
import { icon } from './icon.js';
import { card, head, tag } from './layout.js';
import { sentence } from './problems.js';
import { table } from './table.js';
import { time } from './time.js';

/** Null once the cluster is known. */
export function waiting() {
    if (live.isKnown)
        return null;
    if (live.state === 'connecting')
        return h('p.empty', 'Loading…');
    const containers = live.status === 503 && h('p', h('a', { href: '/containers' }, 'Show the containers of this node'));
    const problem = noLeader();
    if (!problem)
        return [head({ title: 'No cluster to show', about: live.status === 503 && live.problem }), containers];
    const managers = status.info.value?.Swarm?.RemoteManagers ?? [];
    return [
        h('header.head.verdict.critical', h('span.emblem', icon('critical')), h('div',
            h('h1', worded(problem.Summary, problem)),
            h('p.about', sentence(problem.Message, problem), ' ', sentence(problem.Advice, problem)))),
        card('Managers', null, table('managers', managers, managerColumns, { key: one => one.NodeID, label: 'Managers' })),
        containers,
    ];
}

const managerColumns = [
    { name: 'Address', by: one => one.Addr, show: one => one.Addr },
    {
        name: 'State',
        show: ({ Seen: seen }) =>
            tag({ word: capitalized(seen?.State ?? 'unknown'), tone: seen?.State === 'reachable' ? 'runs' : 'fails' }),
    },
    { name: 'Since', show: one => time(one.Seen?.Since) },
];
