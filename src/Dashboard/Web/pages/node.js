// A node: its usage, its tasks, and whether it takes new ones.
import { activate, addLabel, drain, removeNode } from '../actions/node.js';
import { live } from '../lib/live.js';
import { problemsOf } from '../lib/problems.js';
import { mayAdminister, mayReadCluster } from '../lib/session.js';
import { hasEnded } from '../lib/slots.js';
import { problems } from '../lib/status.js';
import { nodeName, slotsByNode } from '../lib/tasks.js';
import { followUsage } from '../lib/usage.js';
import { h } from '../lib/view.js';
import { count, memory } from '../lib/words.js';
import { facts } from '../parts/facts.js';
import { followHistory } from '../parts/history.js';
import { button, card, dotted, head, tabs } from '../parts/layout.js';
import { nodeState, roleOf } from '../parts/nodes.js';
import { problemList } from '../parts/problems.js';
import { tally, tiles } from '../parts/tile.js';
import { time } from '../parts/time.js';
import { nodeCharts, usageNote } from '../parts/usage.js';
import { waiting } from '../parts/waiting.js';

export const title = view => nodeName(view.params.id);

const parents = [['Nodes', '/nodes']];

export function open(view) {
    const usage = followUsage(view);
    const history = followHistory(view, () => ({ node: view.params.id }), { logTab: null });
    view.show(() => {
        const node = live.nodes.get(view.params.id);
        if (!node)
            return waiting() ?? head({ parents, title: 'This node does not exist', about: 'The node may have left the cluster.' });
        const slots = slotsByNode().get(node.ID) ?? [];
        const { Spec: spec, Status: status } = node;
        return [
            head({
                parents, title: nodeName(node.ID), state: nodeState(node),
                about: dotted(roleOf(node), status.Addr, status.SilentSince && ['last seen ', time(status.SilentSince)]),
                actions: !mayAdminister() ? [] : [
                    spec.Availability === 'active' ? button('Drain', () => drain(node)) : button('Activate', () => activate(node)),
                    status.State === 'down' && button('Remove', () => removeNode(node), 'risky'),
                ],
            }),
            problemList(problemsOf(problems(), 'node', [node.ID])),
            tabs(view, [['overview', 'Overview', () => overview(node, slots, usage)], mayReadCluster() && ['history', 'Metrics', history]]),
        ];
    });
}

function overview(node, slots, usage) {
    const labels = Object.entries(node.Spec.Labels ?? {});
    return [
        nodeCharts(usage, node.ID), usageNote(usage, [node.ID]),
        card('Tasks', tally(slots), slots.length > 0
            ? h('div.body', tiles(slots, { label: `Tasks on ${nodeName(node.ID)}` })) : h('p.empty', 'No tasks on this node.')),
        h('div.columns', { key: 'details' },
            card('Details', null, details(node, slots)),
            card('Labels', mayAdminister() && button('Add a label', () => addLabel(node), 'quiet'), labels.length > 0
                ? facts(labels.map(([name, value]) => [name, value || h('span.soft', 'no value')]))
                : h('p.empty', 'No labels.'))),
    ];
}

function details({ ID: id, CreatedAt: joined, Description: about = {} }, slots) {
    const reserved = member => slots.filter(slot => !hasEnded(slot.task)).reduce((sum, { task }) =>
        sum + (live.services.get(task.ServiceID)?.Spec.TaskTemplate.Resources?.Reservations?.[member] ?? 0), 0);
    const amount = (member, format) => [format(about.Resources?.[member] ?? 0), h('span.soft', `, ${format(reserved(member))} reserved`)];
    return facts([
        ['CPU', amount('NanoCPUs', nano => count(nano / 1e9, 'CPU'))], ['Memory', amount('MemoryBytes', memory)],
        ['Architecture', about.Platform?.Architecture], ['Version', about.Engine?.EngineVersion], ['Joined', time(joined)],
        ['ID', h('code', id)],
    ]);
}
