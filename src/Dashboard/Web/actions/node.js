// Changes of a node, and the cluster's backup.
import { get, post, remove } from '../lib/api.js';
import { needsForce } from '../lib/consent.js';
import { go } from '../lib/navigation.js';
import { nodePath } from '../lib/paths.js';
import { quote } from '../lib/shell.js';
import { nodeName } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { act, ask, field } from '../parts/dialog.js';
import { prediction } from '../parts/prediction.js';
import { override } from './override.js';

/** A manager leaves the Raft membership a moment after its demotion, and cannot be removed before. */
const demotionPolls = 50;
const demotionPollInterval = 200;

async function update(node, change) {
    const now = await get(`/nodes/${node.ID}`);
    await post(`/nodes/${node.ID}/update`, { ...now.Spec, ...change(now.Spec) }, { query: { version: now.Version.Index } });
}

export const activate = node => act(`${nodeName(node.ID)} accepts tasks again`,
    `orch node update --availability active ${quote(nodeName(node.ID))}`, () => update(node, () => ({ Availability: 'active' })));

export const drain = node => ask({
    title: `Drain ${nodeName(node.ID)}?`, action: 'Drain', done: `${nodeName(node.ID)} is drained`,
    text: 'Tasks are moved to other nodes with free capacity. No new tasks are scheduled on this node until you activate it.',
    fields: () => prediction({ drain: node.ID }),
    same: `orch node update --availability drain ${quote(nodeName(node.ID))}`,
    run: () => update(node, () => ({ Availability: 'drain' })),
});

export const addLabel = node => ask({
    title: `Label ${nodeName(node.ID)}`, text: 'Services can select nodes by label in their placement constraints.', action: 'Add label',
    fields: () => [field('Name', 'label', '', { required: true, pattern: '[^=\\s]+' }), field('Value', 'value', '')],
    same: ({ label, value }) => `orch node update --label-add ${quote(label || 'NAME')}=${quote(value)} ${quote(nodeName(node.ID))}`,
    done: ({ label }) => `Label ${label} added to ${nodeName(node.ID)}`,
    run: ({ label, value }) => update(node, spec => ({ Labels: { ...spec.Labels, [label]: value } })),
});

export function removeNode(node) {
    const name = nodeName(node.ID);
    const removal = force => force ? `orch node rm --force ${quote(name)}` : `orch node rm ${quote(name)}`;
    const discard = override('Discard data that exists only on this node', { isShown: true });
    ask({
        title: `Remove ${name} from the cluster?`, name, action: 'Remove', done: `${name} was removed`,
        text: ['Do this only if the node is permanently gone. It can only rejoin as a new node.',
            node.ManagerStatus && ' It is a manager, so it is demoted first.'],
        fields: () => [prediction({ lose: node.ID }), discard.field()],
        same: ({ force }) => node.ManagerStatus ? `orch node demote ${quote(name)}`.concat(' && ', removal(force)) : removal(force),
        run: async ({ force }) => {
            // The manager checks this only after the role, and not at all with force.
            if ((await get(`/nodes/${node.ID}`)).Status.State !== 'down')
                throw new Error(`${name} is back online, so it was not removed.`);
            const send = () => remove(`/nodes/${node.ID}`, { query: { force } });
            // A refusal because of data comes first, so a manager that has to stay is not demoted.
            await send().catch(async refusal => {
                if (!node.ManagerStatus || refusal.status !== 409 || needsForce(refusal))
                    throw refusal;
                await demote(node);
                await send();
            }).catch(discard.explain);
            if (location.pathname === nodePath(node.ID))
                go('/nodes');
        },
    });
}

async function demote(node) {
    await update(node, () => ({ Role: 'worker' }));
    for (let i = 0; i < demotionPolls && (await get(`/nodes/${node.ID}`)).ManagerStatus; i++)
        await new Promise(resolve => setTimeout(resolve, demotionPollInterval));
}

export function backUpCluster() {
    let hasFailed = false;
    ask({
        title: 'Back up the cluster now?', action: 'Back up', done: 'Cluster backup completed',
        text: 'This backs up the cluster’s services, secrets and settings. Volumes are backed up separately.',
        fields: () => hasFailed && h('label.option', { key: 'init' }, h('input', { type: 'checkbox', name: 'init' }),
            'If the repository has vanished, start a new one without its snapshots'),
        same: ({ init }) => init ? 'orch swarm backup --init' : 'orch swarm backup',
        run: ({ init }) => post('/orch/swarm/snapshots', undefined, { query: { init } }).catch(failure => {
            hasFailed = true;
            throw failure;
        }),
    });
}
