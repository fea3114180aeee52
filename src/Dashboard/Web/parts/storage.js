// What the pages of images and volumes share: the other nodes, and how to free room on each node.
import { followed } from '../lib/events.js';
import { live } from '../lib/live.js';
import { quote } from '../lib/shell.js';
import { readOtherNodes, readStorage } from '../lib/storage.js';
import { h } from '../lib/view.js';
import { count, size } from '../lib/words.js';
import { command } from './command.js';
import { table } from './table.js';
import { containerUsers } from './users.js';

/** Keeps `here` up to date. The other nodes are asked once, because each has to measure its disk. */
export function stored(view, types) {
    const found = { here: null, others: [], problem: '' };
    let isAsked = false;
    followed(view, types, async () => {
        found.here = await readStorage(view.signal);
        if (isAsked || !found.here.id)
            return;
        isAsked = true;
        readOtherNodes(found.here.id, view.signal).then(others => found.others = others, failure => {
            if (live.isKnown) // a worker does not know the others
                found.problem = `What other nodes have is not known: ${failure.isUnknownRoute ? 'this manager has a release before 0.6.0' : failure.message}.`;
        }).then(view.refresh);
    });
    return found;
}

/** Containers on this node by name, those of others by number: others are [{ node, users }]. */
export function usedBy(containers, others) {
    const using = others.filter(({ users }) => users > 0);
    const sum = count(using.reduce((all, { users }) => all + users, 0), 'container');
    return containerUsers(containers, using.length === 0 ? [] : [{ name: `${sum} on ${using.length === 1 ? using[0].node : `${using.length} other nodes`}` }]);
}

/** '4 images on 3 nodes'. Nodes that do not tell are not counted. */
export const counted = (number, noun, { here, others }) => {
    const known = others.filter(node => !node.problem).length + 1;
    return `${count(number, noun)} on ${known === 1 ? here.node : count(known, 'node')}`;
};

/**
 * Each node with what can go: rooms(found, 'image', node => node.images, isUnused, sizeOf). The last two are asked about one image or volume.
 */
export function rooms({ here, others, problem }, kind, listOf, isUnused, sizeOf) {
    if (others.length === 0)
        return problem && h('p.soft', problem);
    const sum = list => list.reduce((total, one) => total + Math.max(0, sizeOf(one)), 0);
    return h('section', { 'aria-labelledby': 'rooms' },
        h('h2', { id: 'rooms' }, 'What can be removed on each node'),
        table(`rooms ${kind}`, [here, ...others], [
            { name: 'Node', by: node => node.node, show: node => h('a', { href: `/nodes/${node.id}` }, node.node) },
            { name: `${kind[0].toUpperCase()}${kind.slice(1)}s`, class: 'end', by: node => listOf(node).length, show: node => node.problem ? h('span.soft', 'unknown') : listOf(node).length },
            { name: 'Unused', class: 'end', by: node => sum(listOf(node).filter(isUnused)), show: node => !node.problem && size(sum(listOf(node).filter(isUnused))) },
            { name: 'To remove', class: 'wide', show: node => node.problem ? h('span.soft', node.problem) : listOf(node).some(isUnused)
                ? command(node === here ? `orch ${quote(kind)} prune --all` : `orch -H ssh://${quote(node.node)} ${quote(kind)} prune --all`) : h('span.soft', 'nothing is unused') },
        ], { key: node => node.id, label: `${kind}s by node`, empty: '' }));
}
