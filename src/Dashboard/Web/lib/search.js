// Finds everything in the cluster by a part of its name.
import { get } from './api.js';
import { live } from './live.js';
import { isOffered, menu, menuPath } from './menu.js';
import { routePath, volumePath } from './paths.js';
import { mayDeployAny } from './session.js';
import { stacks } from './stacks.js';
import { isListed } from './storage.js';
import { nodeName, slotsOf, taskName } from './tasks.js';
import { image } from './words.js';

const mostFound = 30;

const pages = () => [
    ...menu().flatMap(([, names]) => names).map(name => [name, menuPath(name)]),
    ...mayDeployAny() ? [['Deploy a new stack', '/deploy']] : [],
];

/** What the watch does not bring: asked for when somebody begins to search. A list that cannot be read is left out. */
export async function readOthers(signal) {
    const ask = (path, kind, page, names) => get(path, { signal }).then(
        all => [...new Set(names(all))].filter(Boolean).map(name => ({ kind, name, href: page(name), also: '' })), () => []);
    return (await Promise.all([
        ask('/networks', 'network', () => '/networks', all => all.map(one => one.Name)),
        isOffered('Images') ? ask('/images/json', 'image', () => '/images', all => all.flatMap(one => one.RepoTags ?? [])) : [],
        isOffered('Users') ? ask('/orch/users', 'user', () => '/users', all => all.map(one => one.Spec.Name)) : [],
        ask('/volumes', 'volume', volumePath, all => (all.Volumes ?? []).map(one => one.Name)),
        ask('/orch/volumes', 'volume', volumePath, all => all.filter(one => isListed(one.Volume)).map(one => one.Volume.Name)),
        ask('/orch/routes', 'route', routePath, all => all.map(one => one.Route.Host)),
        ask('/secrets', 'secret', () => '/secrets', all => all.map(one => one.Spec.Name)),
        ask('/configs', 'config', () => '/configs', all => all.map(one => one.Spec.Name)),
    ])).flat().filter((one, i, all) => one.kind !== 'volume' || all.findIndex(other => other.href === one.href) === i);
}

function* everything(others) {
    for (const [name, href] of pages())
        yield { kind: 'page', name, href, also: '' };
    for (const name of stacks().keys())
        yield { kind: 'stack', name, href: `/stacks/${encodeURIComponent(name)}`, also: '' };
    for (const service of live.services.values())
        yield {
            kind: 'service', name: service.Spec.Name, href: `/services/${encodeURIComponent(service.Spec.Name)}`,
            also: `${image(service.Spec.TaskTemplate.ContainerSpec?.Image)} ${service.ID}`,
        };
    for (const node of live.nodes.values())
        yield { kind: 'node', name: nodeName(node.ID), href: `/nodes/${node.ID}`, also: `${node.ID} ${node.Status.Addr ?? ''}` };
    yield* others;
    for (const service of live.services.values())
        for (const { task } of slotsOf(service))
            yield {
                kind: 'task', name: taskName(task), href: `/tasks/${task.ID}`,
                also: `${task.ID} ${task.Status.ContainerStatus?.ContainerID ?? ''}`,
            };
}

/** The best matches first: names that begin with the text, then those that contain it, then those whose id or image does. */
export function search(text, others) {
    const wanted = text.trim().toLowerCase();
    const found = [[], [], []];
    for (const one of everything(others)) {
        const at = one.name.toLowerCase().indexOf(wanted);
        const rank = at === 0 ? 0 : at > 0 ? 1 : wanted && one.also.toLowerCase().includes(wanted) ? 2 : -1;
        if (rank >= 0)
            found[rank].push(one);
        if (found[0].length >= mostFound)
            break;
    }
    return found.flat().slice(0, mostFound);
}
