// Stacks: services, networks, secrets and configs with the same name before theirs.
import { live } from './live.js';

export const stackLabel = 'com.docker.stack.namespace';

/** The name of an object's stack; undefined if it belongs to none. */
export const stackOf = labels => labels?.[stackLabel];

/** Stacks by name, each with its services in the order of their names. */
export function stacks() {
    const found = new Map();
    for (const service of live.services.values()) {
        const name = stackOf(service.Spec.Labels);
        if (name)
            found.has(name) ? found.get(name).push(service) : found.set(name, [service]);
    }
    for (const services of found.values())
        services.sort((a, b) => a.Spec.Name < b.Spec.Name ? -1 : 1);
    return found;
}

/** The name of a service within its stack, as the file has it. */
export const shortName = (name, stack) => name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name;
