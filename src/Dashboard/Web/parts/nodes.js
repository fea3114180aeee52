// The states and roles of nodes, and a table of them.
import { live } from '../lib/live.js';
import { nodeName } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { capitalized, count } from '../lib/words.js';
import { nodeLink, tag } from './layout.js';
import { table } from './table.js';
import { nodeUsageColumns } from './usage.js';

/** { word, tone } */
export function nodeState({ Status: status, Spec: spec, ManagerStatus: manager }) {
    if (status.ShutdownAt)
        return { word: status.State === 'down' ? 'Shut down' : 'Shutting down', tone: 'waits' };
    if (status.State !== 'ready')
        return { word: capitalized(status.State), tone: 'fails' };
    if (manager?.Reachability === 'unreachable')
        return { word: 'Unreachable', tone: 'fails' };
    if (status.Conditions?.length > 0)
        return { word: 'Degraded', tone: 'waits' };
    return spec.Availability === 'active' ? { word: 'Ready', tone: 'runs' }
        : { word: spec.Availability === 'drain' ? 'Drained' : 'Paused', tone: 'ended' };
}

export const roleOf = ({ ManagerStatus: manager }) => !manager ? 'Worker' : manager.Leader ? 'Leader' : 'Manager';

const heldAddresses = node => (node.Status.State === 'down' ? [] : node.Description?.FloatingAddresses ?? [])
    .filter(own => own.IsHeld).map(own => `holds ${own.Address}`);

const describeRole = node => [roleOf(node), ...heldAddresses(node)].join(', ');

/** '2 of 3 managers': those that are reachable. */
export function managerCount() {
    const managers = [...live.nodes.values()].filter(node => node.ManagerStatus);
    const reachable = managers.filter(node => node.ManagerStatus.Reachability !== 'unreachable' && node.Status.State !== 'down');
    return `${reachable.length} of ${count(managers.length, 'manager')}`;
}

/** Keeps the order of the nodes. `more` are further columns. */
export const nodeTable = (id, nodes, usage, more = []) => table(id, nodes, [
    { name: 'Node', show: node => [nodeLink(node.ID, nodeName(node.ID)), h('span.role', describeRole(node))] },
    { name: 'State', class: 'word', show: node => tag(nodeState(node)) },
    ...nodeUsageColumns(usage),
    ...more,
], { key: node => node.ID, label: 'Nodes', empty: '' });
