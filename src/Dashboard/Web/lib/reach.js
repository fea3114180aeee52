// Who reaches whom: services and containers that share a network reach each other by name.
import { live } from './live.js';

/** The ids of the networks that a service's tasks are on. */
export const networksOf = service => (service.Spec.TaskTemplate.Networks ?? service.Spec.Networks ?? []).map(network => network.Target);

/** The names by which other services on a network find this one. */
export const namesOn = (service, network) => [...new Set([
    ...(service.Spec.TaskTemplate.Networks ?? []).find(one => one.Target === network)?.Aliases ?? [], service.Spec.Name])];

/** The services on a network, in the order of their names. */
export const servicesOn = network => [...live.services.values()]
    .filter(service => networksOf(service).some(id => id === network.Id || id === network.Name))
        .sort((a, b) => a.Spec.Name < b.Spec.Name ? -1 : 1);

/** The networks over which one service reaches another. */
export function between(from, to, networks) {
    const shared = new Set(networksOf(from).filter(id => networksOf(to).includes(id)));
    return networks.filter(network => shared.has(network.Id) || shared.has(network.Name));
}

/** The entries of a service's "allow"; undefined if every task on its networks may connect. */
export const allowOf = service => service.Spec.Orch?.Allow;

/** Whether one service's "allow" admits the other. A service in another one's network namespace shares that one's addresses. */
export function admits(to, from) {
    const names = [...live.services.values()]
        .filter(one => one === from || one.Spec.TaskTemplate.ContainerSpec?.Orch?.NetworkOf === from.Spec.Name).map(one => one.Spec.Name);
    const isNamed = entry => names.some(name => entry.endsWith('*') ? name.startsWith(entry.slice(0, -1)) : name === entry);
    return allowOf(to)?.some(isNamed) ?? true;
}

/** Every published port: { port, service }. */
export const published = () => [...live.services.values()]
    .flatMap(service => (service.Endpoint?.Ports ?? service.Spec.EndpointSpec?.Ports ?? []).filter(port => port.PublishedPort)
        .map(port => ({ port, service })))
    .sort((a, b) => a.port.PublishedPort - b.port.PublishedPort);
