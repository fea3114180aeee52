// What the pages of images and volumes share: the storage of all nodes.
import { followed } from '../lib/events.js';
import { live } from '../lib/live.js';
import { session } from '../lib/session.js';
import { readOtherNodes, readStorage } from '../lib/storage.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { containerUsers } from './users.js';

/** Keeps `here` up to date. The other nodes are asked once, because each has to measure its disk. */
export function stored(view, types) {
    const found = { here: null, others: [], problem: '' };
    let isAsked = false;
    followed(view, types, async () => {
        if (session.role === 'deployer')
            throw new Error('Deployers cannot view the nodes’ disks.');
        found.here = await readStorage(view.signal);
        if (isAsked || !found.here.id)
            return;
        isAsked = true;
        readOtherNodes(found.here.id, view.signal).then(others => found.others = others, failure => {
            if (live.isKnown) // a worker does not know the others
                found.problem = `The other nodes are not shown: ${failure.message}.`;
        }).then(view.refresh);
    });
    return found;
}

/** Containers on this node by name, those of others by number: others are [{ node, users }]. */
export function usedBy(containers, others) {
    const using = others.filter(({ users }) => users > 0);
    const sum = count(using.reduce((all, { users }) => all + users, 0), 'container');
    return containerUsers(containers,
        using.length === 0 ? [] : [{ name: `${sum} on ${using.length === 1 ? using[0].node : `${using.length} other nodes`}` }]);
}

/** Says which nodes' storage is missing, and why. */
export const missingNodes = ({ others, problem }) =>
    [problem, ...others.map(node => node.problem && `${node.node} is not shown: ${node.problem}.`)]
    .filter(Boolean).map(text => h('p.note', text));
