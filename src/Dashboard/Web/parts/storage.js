// What the pages of images and volumes share: the storage of all nodes.
import { followed } from '../lib/events.js';
import { live } from '../lib/live.js';
import { poll, unhurried } from '../lib/poll.js';
import { mayReadCluster } from '../lib/session.js';
import { status } from '../lib/status.js';
import { readOtherNodes, readStorage } from '../lib/storage.js';
import { h } from '../lib/view.js';
import { placesOf } from '../lib/volumes.js';
import { count } from '../lib/words.js';
import { containerUsers } from './users.js';

/**
 * Keeps { here, others, problem, isCurrent } up to date. Each of the other nodes has to measure its disk, so they are asked at once only
 * when a volume has changed its place. Until they have responded `isCurrent` is false, and `others` may contradict `here`.
 *
 *   volume   limits the other nodes to this volume and its copies, or with '' to all volumes
 */
export function stored(view, types, volume) {
    const { signal } = view;
    let here = null;
    followed(view, types, async () => {
        if (!mayReadCluster())
            throw new Error('Your role may not view the nodes’ disks.');
        here = await readStorage(signal);
    });
    const isShown = name => volume === '' || name === volume;
    const subject = () => JSON.stringify([
        here?.volumes.map(one => one.Name).filter(isShown).sort(),
        status.volumes.value?.filter(row => isShown(row.Volume.Name)).map(placesOf),
    ]);
    const hasOthers = () => Boolean(here?.id) && live.isKnown; // a worker does not know the others
    const others = poll(() => readOtherNodes(here.id, signal, volume), { every: unhurried, signal, subject, isWanted: hasOthers });
    return {
        get here() { return here; },
        get others() { return others.value ?? []; },
        get problem() { return others.error && `The other nodes are not up to date: ${others.error}.`; },
        get isCurrent() { return !hasOthers() || others.subject === subject(); },
    };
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
