// What a deploy changes, in the words of a stack file.
import { duration, memory } from './words.js';

/** Fields of the API and the key of a stack file that sets them. More specific fields come first. */
const words = [
    ['TaskTemplate.ContainerSpec.Image', 'image'], ['TaskTemplate.ContainerSpec.Args', 'command'],
    ['TaskTemplate.ContainerSpec.Command', 'entrypoint'],
    ['TaskTemplate.ContainerSpec.Env', 'environment'], ['TaskTemplate.ContainerSpec.Mounts', 'volumes'],
    ['TaskTemplate.ContainerSpec.Configs', 'configs'],
    ['TaskTemplate.ContainerSpec.Secrets', 'secrets'], ['TaskTemplate.ContainerSpec.Healthcheck', 'healthcheck'],
    ['TaskTemplate.ContainerSpec.Hosts', 'extra_hosts'],
    ['TaskTemplate.ContainerSpec.Labels', 'labels'], ['TaskTemplate.ContainerSpec.Dir', 'working_dir'],
    ['TaskTemplate.ContainerSpec.User', 'user'],
    ['TaskTemplate.ContainerSpec', ''],
    ['TaskTemplate.Resources.Limits.MemoryBytes', 'memory limit'], ['TaskTemplate.Resources.Limits.NanoCPUs', 'CPU limit'],
    ['TaskTemplate.Resources.Reservations.MemoryBytes', 'memory reservation'],
    ['TaskTemplate.Resources.Reservations.NanoCPUs', 'CPU reservation'], ['TaskTemplate.ImageDigest', 'image digest'],
    ['TaskTemplate.Resources.Limits', 'resources.limits'], ['TaskTemplate.Resources.Reservations', 'resources.reservations'],
    ['TaskTemplate.Networks', 'networks'], ['TaskTemplate.Placement.Platforms', null], ['TaskTemplate.Placement', 'placement'],
    ['TaskTemplate.RestartPolicy', 'restart_policy'],
    ['TaskTemplate.LogDriver', 'logging'], ['TaskTemplate.ForceUpdate', null], ['TaskTemplate', ''],
    ['Mode.Replicated.Replicas', 'replicas'], ['Mode', 'mode'], ['EndpointSpec.Ports', 'ports'], ['EndpointSpec.Mode', 'endpoint_mode'],
    ['UpdateConfig', 'update_config'], ['RollbackConfig', 'rollback_config'], ['Orch.DependsOn', 'depends_on'], ['Orch.Routes', 'routes'],
    ['Orch.Autoscale', 'autoscale'],
    ['Labels.com.docker.stack.image', null], ['Labels', 'deploy.labels'], ['Data', 'content'], ['Options', 'driver_opts'],
];

/** The differences of two objects: [{ field, before, after }], where a text is undefined if there was or will be none. */
export function changes(before, after) {
    const [old, now] = [new Map(leaves(before ?? {}, '')), new Map(leaves(after ?? {}, ''))];
    const found = new Map();
    for (const path of new Set([...old.keys(), ...now.keys()])) {
        if (old.get(path) === now.get(path))
            continue;
        const field = fieldOf(path);
        if (field !== null)
            found.set(`${field} ${path}`, { field, before: old.get(path), after: now.get(path) });
    }
    return [...found.values()];
}

function fieldOf(path) {
    const known = words.find(([prefix]) => path === prefix || path.startsWith(`${prefix}.`));
    if (!known)
        return path;
    const [prefix, word] = known;
    const rest = path.slice(prefix.length + 1);
    return word === null ? null : [word, rest].filter(Boolean).join('.');
}

/** Every value with its path. Lists of texts are compared as sets of lines, because their order seldom matters to a reader. */
function* leaves(value, path) {
    if (value === null || value === undefined || value === '' || value === 0 || value === false)
        return;
    if (path === 'Orch.Routes') {
        for (const { Host: host, Path: below = '', ...options } of value) {
            const name = `${path}.${host}${below}${options.Match === 'exact' ? ' (exact)' : ''}`;
            yield [name, host + below];
            yield* leaves(options, name);
        }
    } else if (Array.isArray(value)) {
        const isCommand = /\.(Args|Command|Test)$/.test(path);
        if (isCommand || value.length === 0)
            yield* leaves(value.join(' '), path);
        else
            for (const [i, one] of value.entries())
                yield typeof one === 'object' ? [`${path}.${nameOf(one) ?? i + 1}`, text(one)] : pair(path, String(one));
    } else if (typeof value === 'object') {
        for (const name in value)
            yield* leaves(value[name], path ? `${path}.${name}` : name);
    } else {
        yield [path, valueText(path, value)];
    }
}

const nameOf = one =>
    one.Target ?? one.SecretName ?? one.ConfigName ?? one.Service ?? (one.TargetPort && `${one.TargetPort}/${one.Protocol ?? 'tcp'}`);

const pair = (path, line) => line.includes('=') && /\.Env$/.test(path)
    ? [`${path}.${line.slice(0, line.indexOf('='))}`, line.slice(line.indexOf('=') + 1)] : [`${path}.${line}`, line];

/** The digest alone tells a newer image of the same name, so some of it stays. */
export const shortDigest = image => image.replace(/@?sha256:([0-9a-f]{8})[0-9a-f]*/, ' ($1)').trim();

const valueText = (path, value) => typeof value === 'string' ? shortDigest(value)
    : path.endsWith('MemoryBytes') ? memory(value)
    : path.endsWith('NanoCPUs') ? String(value / 1e9)
    : /(Delay|Monitor|Window|Interval|Timeout|Period)$/.test(path) ? duration(value) : String(value);

const text = one => one.TargetPort
    ? `${one.PublishedPort ?? 'any port'}:${one.TargetPort}${one.HostIp ? ` at ${one.HostIp}` : ''}`
        + (one.PublishMode === 'host' ? ' on the node of each task' : '')
    : Object.entries(one).filter(([, value]) => value && typeof value !== 'object').map(([name, value]) => `${name}: ${value}`).join(', ');
