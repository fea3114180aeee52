// All nodes: their usage, and the tasks on each.
import { cancelRebalance, rebalance } from '../actions/rebalance.js';
import { live } from '../lib/live.js';
import { pathOf } from '../lib/problems.js';
import { mayAdminister } from '../lib/session.js';
import { problems } from '../lib/status.js';
import { nodeName, slotsByNode, sortedNodes } from '../lib/tasks.js';
import { followUsage } from '../lib/usage.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { button, card, dotted, head, nodeLink } from '../parts/layout.js';
import { followRebalance, isActive, moveTable } from '../parts/moves.js';
import { managerCount, nodeTable } from '../parts/nodes.js';
import { problemList } from '../parts/problems.js';
import { tally, tiles } from '../parts/tile.js';
import { periodText, usageNote } from '../parts/usage.js';
import { waiting } from '../parts/waiting.js';

/** With more tasks the tiles lose their names; with still more they are only on the page of each node. */
const maxNamedTiles = 300;
const maxTiles = 1_500;

export const title = 'Nodes';

const columns = [
    { name: 'Address', class: 'nowrap', show: node => node.Status.Addr },
    { name: 'Version', show: node => node.Description?.Engine?.EngineVersion },
];

export function open(view) {
    const usage = followUsage(view);
    const run = followRebalance(view);
    view.show(() => {
        if (!live.isKnown)
            return waiting();
        return [
            head({
                title,
                about: dotted(count(live.nodes.size, 'node'), `${managerCount()} reachable`, periodText(usage)),
                actions: [mayAdminister() && run.value && live.nodes.size > 1
                    && (isActive(run.value) ? button('Stop rebalancing', cancelRebalance) : button('Rebalance', rebalance))],
            }),
            problemList(problems().filter(problem => pathOf(problem).startsWith('/nodes'))),
            nodeTable('nodes', sortedNodes(), usage, columns),
            usageNote(usage),
            placement(),
            run.value?.Moves?.length > 0 && card(isActive(run.value) ? 'Rebalancing' : 'Last rebalance',
                run.value.IsAutomatic && 'automatic', moveTable('moves', run.value.Moves, true)),
        ];
    });
}

function placement() {
    const byNode = slotsByNode();
    const total = [...byNode.values()].reduce((sum, slots) => sum + slots.length, 0);
    const ids = [...byNode.has('') ? [''] : [], ...sortedNodes().map(node => node.ID)];
    return card('Tasks by node', null, h('div.placement', ids.map(id => {
        const slots = byNode.get(id) ?? [];
        return h('div', { key: id },
            h('h3', id ? nodeLink(id) : 'Waiting for a node'), h('p.note', tally(slots) || 'No tasks'),
            total <= maxTiles && slots.length > 0 && tiles(slots, { small: total > maxNamedTiles, label: `Tasks on ${nodeName(id)}` }));
    })));
}
