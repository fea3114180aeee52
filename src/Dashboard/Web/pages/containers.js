// The tasks that run on all nodes, and the other containers of the node that the dashboard is connected to.
import { get } from '../lib/api.js';
import { followed } from '../lib/events.js';
import { live } from '../lib/live.js';
import { taskPath } from '../lib/paths.js';
import { isRunning } from '../lib/slots.js';
import { status } from '../lib/status.js';
import { containerName, containerPage } from '../lib/storage.js';
import { nodeName, taskName } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { capitalized, count, image } from '../lib/words.js';
import { hostPort } from '../parts/addresses.js';
import { card, head, nodeLink, serviceLink, tag } from '../parts/layout.js';
import { filter, table } from '../parts/table.js';
import { time } from '../parts/time.js';

export const title = 'Containers';

const taskColumns = [
    { name: 'Task', by: taskName, show: task => h('a', { href: taskPath(task.ID) }, taskName(task)) },
    { name: 'Service', by: task => task.ServiceName, show: task => task.ServiceName && serviceLink(task.ServiceName) },
    { name: 'Node', by: task => nodeName(task.NodeID), show: task => nodeLink(task.NodeID) },
    { name: 'Created', by: task => -Date.parse(task.CreatedAt), show: task => time(task.CreatedAt) },
];

function ports(container) {
    const published = new Map((container.Ports ?? []).filter(port => port.PublicPort).map(port => [port.PublicPort, port]));
    const addressOf = ({ IP: bound = '' }) => ['', '0.0.0.0', '::'].includes(bound) ? status.info.value?.Swarm?.NodeAddr : bound;
    return [...published.values()].map(port => hostPort(addressOf(port), port.PublicPort, port.PrivatePort, port.Type));
}

const containerColumns = [
    { name: 'Container', by: containerName, show: container => h('a', { href: containerPage(container) }, containerName(container)) },
    {
        name: 'State', by: one => one.State,
        show: one => tag({ word: capitalized(one.State), tone: one.State === 'running' ? 'runs' : 'ended' }),
    },
    { name: 'Image', by: container => container.Image, show: container => image(container.Image) },
    { name: 'Ports', show: container => h('span.addresses', ports(container)) },
    { name: 'Created', by: container => -container.Created, show: container => time(new Date(container.Created * 1000).toISOString()) },
];

export function open(view) {
    let containers = null;
    const search = filter('Filter by name or node');
    followed(view, ['container'], async () => containers = await get('/containers/json', { query: { all: 1 }, signal: view.signal }));
    view.show(() => {
        const host = status.info.value?.Name ?? 'this node';
        const tasks = [...live.tasks.values()].filter(task => isRunning(task) && live.nodes.get(task.NodeID)?.Status.State !== 'down'
            && search.matches(taskName(task), nodeName(task.NodeID)));
        // A worker does not know the cluster's tasks, so it lists those that it runs here.
        const others = containers?.filter(one => (!one.Labels?.['com.docker.swarm.task.id'] || (!live.isKnown && one.State === 'running'))
            && search.matches(containerName(one), host));
        return [
            head({ title, about: 'Stopped tasks are listed on their service’s page.', actions: [search.draw()] }),
            live.isKnown && card('Running tasks on all nodes', count(tasks.length, 'task'),
                table('running tasks', tasks, taskColumns, { key: task => task.ID, label: 'Running tasks', empty: 'No tasks.' })),
            card(`${live.isKnown ? 'Other containers' : 'Containers'} on ${host}`, null, !others ? h('p.empty', view.problem || 'Loading…')
                : table('containers', others, containerColumns, { key: one => one.Id, label: 'Containers', empty: 'No containers.' })),
        ];
    });
}
