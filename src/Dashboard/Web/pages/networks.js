// Networks: published ports, the connectivity of services, and the users of each network.
import { get, remove } from '../lib/api.js';
import { followed } from '../lib/events.js';
import { live } from '../lib/live.js';
import { admits, between, namesOn, networksOf, published, servicesOn } from '../lib/reach.js';
import { mayDeploy, mayDeployAny } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { isRunning } from '../lib/slots.js';
import { stackOf } from '../lib/stacks.js';
import { slotsOf } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { openOn, openTo, portAddress } from '../parts/addresses.js';
import { command } from '../parts/command.js';
import { ask } from '../parts/dialog.js';
import { card, errorNote, head, serviceLink } from '../parts/layout.js';
import { table } from '../parts/table.js';
import { replicas } from '../parts/tile.js';

export const title = 'Networks';

/** Made by every host for itself. */
const predefined = new Set(['bridge', 'host', 'none', 'docker_gwbridge']);

const isRemovable = network => mayDeploy(stackOf(network.Labels)) && !predefined.has(network.Name) && !network.Ingress;

export function open(view) {
    const page = { networks: null, containers: [], from: '' };
    followed(view, ['network', 'container'], async () => [page.networks, page.containers] = await Promise.all([
        get('/networks', { signal: view.signal }), get('/containers/json', { signal: view.signal })]));
    view.show(() => [
        head({ title, about: 'Services and containers on one network reach each other by name, unless a service has "allow".' }),
        errorNote(view.problem),
        page.networks && all(page),
        card('Published ports', null, ports()),
        page.networks && card('Connectivity', null, reach(view, page)),
    ]);
}

const link = service => serviceLink(service.Spec.Name);

const ports = () => table('published', published(), [
    { name: 'Address', by: ({ port }) => port.PublishedPort, show: ({ port, service }) => portAddress(service, port) },
    { name: 'Open on', by: ({ port }) => openOn(port), show: ({ port }) => openOn(port) },
    { name: 'Open to', by: ({ port }) => openTo(port), show: ({ port }) => openTo(port) },
    {
        name: 'Service', by: ({ service }) => service.Spec.Name,
        show: ({ port, service }) => h('span', link(service), `, port ${port.TargetPort}`),
    },
    { name: 'Replicas', show: ({ service }) => replicas([service]) },
], {
    key: ({ port, service }) => `${service.ID} ${port.PublishedPort} ${port.Protocol} ${port.HostIp}`, label: 'Published ports',
    empty: 'No service publishes a port.',
});

/** What one service reaches, and what it does not. */
function reach(view, page) {
    const services = [...live.services.values()].sort((a, b) => a.Spec.Name < b.Spec.Name ? -1 : 1);
    if (services.length < 2)
        return h('p.empty', 'There are fewer than two services.');
    const from = live.services.get(page.from) ?? services.find(service => networksOf(service).length > 0) ?? services[0];
    const others = services.filter(service => service !== from)
        .map(service => ({ service, shared: between(from, service, page.networks), isAdmitted: admits(service, from) }));
    const isReachable = ({ shared, isAdmitted }) => shared.length > 0 && isAdmitted;
    const near = others.find(isReachable);
    const task = slotsOf(from).find(slot => isRunning(slot.task))?.task;
    return [
        h('label.choice', 'From ', h('select', { onchange: event => {
            page.from = event.target.value;
            view.refresh();
        } }, services.map(service => h('option', { key: service.ID, value: service.ID, selected: service === from }, service.Spec.Name)))),
        table('reach', others, [
            { name: 'To', by: ({ service }) => service.Spec.Name, show: ({ service }) => link(service) },
            {
                name: 'Reachable', by: other => isReachable(other) ? 0 : 1,
                show: other => isReachable(other) ? h('span.tag.runs', 'yes')
                    : h('span.tag', other.shared.length > 0 ? 'not allowed' : 'no'),
            },
            {
                name: 'DNS names', show: ({ service, shared: [network] }) =>
                    network && h('span', namesOn(service, network.Id).map((name, i) => [i > 0 && ' or ', h('code', { key: name }, name)])),
            },
            {
                name: 'Network', show: ({ service, shared }) => shared.length > 0 ? shared.map(network => network.Name).join(', ')
                    : h('span.soft', networksOf(service).length > 0 ? 'no shared network' : 'not on any network'),
            },
        ], { key: ({ service }) => service.ID, label: `Connectivity from ${from.Spec.Name}`, empty: '' }),
        h('div.body', h('p.soft', near ? 'A reachable service answers on every port that it listens on, published or not.'
            : 'To connect two services, attach both to the same network. If the other one has "allow", name this one there too.'),
            near ? task && command(
                `orch exec ${quote(task.ID.slice(0, 12))} nslookup ${quote(namesOn(near.service, near.shared[0].Id)[0])}`)
                    : command(`orch service update --network-add NETWORK ${quote(from.Spec.Name)}`)),
    ];
}

function all(page) {
    const users = new Map(page.networks.map(network => [network, [servicesOn(network), containersOn(page.containers, network)]]));
    return table('networks', page.networks, [
        {
            name: 'Name', by: network => network.Name, show: network => h('span', network.Name,
                network.Internal && [' ', h('span.tag', { title: 'No outbound access to other networks' }, 'internal')]),
        },
        { name: 'Used by', by: network => -users.get(network).flat().length, show: network => usersOf(network, ...users.get(network)) },
        { name: 'Scope', by: network => network.Scope, show: network => network.Scope === 'swarm' ? 'all nodes' : 'this node only' },
        {
            name: 'Subnet', by: network => network.IPAM?.Config?.[0]?.Subnet,
            show: network => (network.IPAM?.Config ?? []).map(config => config.Subnet).join(', '),
        },
        { name: 'Driver', by: network => network.Driver, show: network => network.Driver },
        mayDeployAny() && { name: 'Actions', isPlain: true, class: 'end',
            show: network => isRemovable(network) && users.get(network).flat().length === 0
            && h('button.risky', { 'aria-label': `Remove ${network.Name}`, onclick: () => removeNetwork(network) }, 'Remove') },
    ], { key: network => network.Id, label: 'Networks', empty: 'There are no networks.' });
}

/** Containers of services are left out: their services are shown. */
const containersOn = (containers, network) => containers.filter(container => !container.Labels['com.docker.swarm.service.id']
    && Object.values(container.NetworkSettings?.Networks ?? {}).some(one => one.NetworkID === network.Id));

const usersOf = (network, services, containers) => network.Ingress ? h('span.soft', 'routing mesh for published ports')
    : services.length + containers.length === 0 ? h('span.soft', 'unused')
    : h('ul.names', services.map(service => h('li', { key: service.ID }, link(service))),
        containers.map(container => h('li', { key: container.Id }, container.Names[0]?.slice(1))));

const removeNetwork = network => ask({
    title: `Remove the network ${network.Name}?`, text: 'The network is not in use.', name: network.Name, action: 'Remove',
    same: `orch network rm ${quote(network.Name)}`, done: `The network ${network.Name} was removed`,
    run: () => remove(`/networks/${network.Id}`),
});
