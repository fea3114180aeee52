// The addresses at which services respond: their routes and their published ports.
import { live } from '../lib/live.js';
import { isRunning } from '../lib/slots.js';
import { status } from '../lib/status.js';
import { h } from '../lib/view.js';
import { icon } from './icon.js';

/** Target ports of well-known protocols that a browser cannot open. */
const notHttp = new Set([21, 22, 25, 53, 143, 465, 587, 993, 1433, 1883, 2379, 3306, 5432, 5672, 6379, 9092, 11211, 27017]);

export const externalLink = (href, text) => h('a.address', { href, target: '_blank', rel: 'noopener noreferrer' }, text, icon('external'));

export const isTcp = route => route.Protocol === 'tcp';

/** The text after the host that tells a host's routes apart, as in HttpRoute.cs. */
export const pathOrPort = route => isTcp(route) ? `:${route.Published ?? 'https'}` : route.Path ?? '';

export function routeAddress({ URL: url, Route: route }) {
    const text = url.replace(/^https:\/\//, '');
    return route.Host.startsWith('*') || isTcp(route) ? h('span.address', text) : externalLink(url, text);
}

/** A port of a node, as a link if a browser can probably open it. */
export function hostPort(address, published, target, protocol = 'tcp') {
    const text = `${address?.includes(':') ? `[${address}]` : address ?? ''}:${published}`;
    return protocol !== 'tcp' || notHttp.has(target) || !address
        ? h('span.address', protocol === 'tcp' ? text : `${text}/${protocol}`)
        : externalLink(`${target === 443 || target === 8443 ? 'https' : 'http'}://${text}`, text);
}

/** The one address on which a service's port is open; undefined if it is open on all. */
const boundAddress = ({ HostIp: address = '' }) => ['', '0.0.0.0', '::'].includes(address) ? undefined : address;

export function openOn(port) {
    const address = boundAddress(port);
    const nodes = port.PublishMode === 'host' ? 'the nodes that run a task' : 'every node';
    return !address ? nodes : address === '::1' || address.startsWith('127.') ? `the loopback address of ${nodes}, for that node only`
        : `the node with the address ${address}${port.PublishMode === 'host' ? ', if it runs a task' : ''}`;
}

const clientWords = new Map([['private', 'private addresses'], ['0.0.0.0/0', 'IPv4 clients'], ['::/0', 'IPv6 clients']]);

/** The clients that may connect to a published port. */
export const openTo = ({ Allow: allow }) =>
    allow ? `only ${allow.map(entry => clientWords.get(entry) ?? entry).join(', ')}` : 'every client';

/** A port that is open on every node is shown on the one that the dashboard is connected to. */
export function portAddress(service, port) {
    if (port.Allow?.join() === '::/0' && !boundAddress(port))
        return h('span.address', `[::]:${port.PublishedPort}${port.Protocol === 'udp' ? '/udp' : ''}`);
    const node = port.PublishMode === 'host' ? live.tasksOf(service.ID).find(isRunning)?.NodeID : status.info.value?.Swarm?.NodeID;
    return hostPort(boundAddress(port) ?? live.nodes.get(node)?.Status.Addr, port.PublishedPort, port.TargetPort, port.Protocol);
}

export const publishedPorts = service => (service.Endpoint?.Ports ?? []).filter(port => port.PublishedPort);

export const routesOf = service => (status.routes.value ?? []).filter(row => row.ServiceID === service.ID);

/** The first addresses of services, those of routes first. Redirects are left out. */
export function addresses(services, limit = 3) {
    const all = [
        ...services.flatMap(routesOf).filter(row => !row.Route.Redirect).sort((a, b) => a.URL.length - b.URL.length).map(routeAddress),
        ...services.flatMap(service => publishedPorts(service).map(port => portAddress(service, port))),
    ];
    return all.length > 0 && h('span.addresses', all.slice(0, limit), all.length > limit && h('span.soft', `+${all.length - limit}`));
}
