// A service: what runs, how an update goes on, where traffic goes, what it writes, and how it is set up.
import { get, post, remove } from '../lib/api.js';
import { live } from '../lib/live.js';
import { go } from '../lib/navigation.js';
import { session } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { hasEnded, hasFailed, isRunning, nodeName, slotsOf, taskName } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { count, image, size, span, time } from '../lib/words.js';
import { act, ask } from '../parts/dialog.js';
import { facts } from '../parts/facts.js';
import { log } from '../parts/log.js';
import { followRoutes, mayHaveRoutes, routeTable } from '../parts/routes.js';
import { table } from '../parts/table.js';
import { legend, tiles } from '../parts/tile.js';
import { trail } from '../parts/trail.js';
import { waiting } from '../parts/waiting.js';

export const title = view => view.params.id;

const find = id => live.services.get(id) ?? [...live.services.values()].find(service => service.Spec.Name === id);

export function open(view) {
    const shown = new Set(); // names of variables whose values the user wants to see
    let networks = new Map();
    get('/networks', { signal: view.signal }).then(all => {
        networks = new Map(all.map(network => [network.Id, network.Name]));
        view.refresh();
    }, () => null); // without their names, networks are shown by their ids
    const changes = trail(view, view.params.id);
    const routes = followRoutes(view, () => find(view.params.id) && mayHaveRoutes(find(view.params.id)));
    view.show(() => {
        const service = find(view.params.id);
        if (!service)
            return waiting() ?? [h('h1', view.params.id), h('p', 'There is no such service. It may have been removed.')];
        const tasks = live.tasksOf(service.ID);
        const slots = slotsOf(tasks);
        const own = mayHaveRoutes(service) && routes.rows?.filter(row => row.ServiceID === service.ID) || [];
        return [
            head(service),
            progress(service, slots),
            h('section', { 'aria-labelledby': 'replicas' },
                h('h2', { id: 'replicas' }, 'Replicas'),
                slots.length > 0 ? tiles(slots, { showsNode: true, small: slots.length > 200, label: `Replicas of ${service.Spec.Name}`, isOld: slot => isUpdating(service) && !isNew(service, slot) }) : h('p.soft', 'None'),
                reasons(slots)),
            own.length > 0 && h('section', { key: 'routes', 'aria-labelledby': 'routes' }, h('h2', { id: 'routes' }, 'Routes'), routeTable(own, routes.problem, '')),
            h('section', { 'aria-labelledby': 'log' }, h('h2', { id: 'log' }, 'Log'),
                log(`/services/${service.ID}/logs`, { name: details => writer(details['com.docker.swarm.task.id']) })),
            h('section.columns',
                h('div', h('h2', 'Where traffic goes'), traffic(service, slots, networks)),
                h('div', h('h2', 'Environment'), environment(service, shown, view.refresh)),
                h('div', h('h2', 'Settings'), settings(service, networks)),
                h('div', h('h2', 'Who changed it'), changes())),
            h('section', { 'aria-labelledby': 'history' }, h('h2', { id: 'history' }, 'History of its tasks'), history(service, tasks)),
        ];
    });
}

const writer = id => {
    const task = live.tasks.get(id);
    return task ? taskName(task).slice((task.ServiceName ?? '').length).replace(/^(\.| on )/, '') : '';
};

function head(service) {
    const { Name: name, Mode: mode } = service.Spec;
    const { RunningTasks: running = 0, DesiredTasks: wanted = 0 } = service.ServiceStatus ?? {};
    return h('header.head',
        h('div', h('h1', name), h('p', `${running} of ${count(wanted, 'task')} ${wanted === 1 ? 'runs' : 'run'} · ${image(service.Spec.TaskTemplate.ContainerSpec?.Image)} · changed `, time(service.UpdatedAt))),
        !session.readOnly && h('div.actions',
            mode.Replicated && h('button', { onclick: () => scale(service) }, 'Scale'),
            h('button', { onclick: () => setImage(service) }, 'Change the image'),
            h('button', { onclick: () => restart(service) }, 'Restart'),
            h('button', { disabled: !service.PreviousSpec, title: service.PreviousSpec ? '' : 'There is no version before this one', onclick: () => rollBack(service) }, 'Roll back'),
            h('button', { onclick: () => removeService(service) }, 'Remove')));
}

const isUpdating = service => ['updating', 'rollback_started', 'paused', 'rollback_paused'].includes(service.UpdateStatus?.State);

const isNew = (service, slot) => slot.task.SpecVersion?.Index === service.SpecVersion?.Index;

/** An update: how many replicas have the new version, and what it waits for. */
function progress(service, slots) {
    const update = service.UpdateStatus;
    if (!isUpdating(service))
        return null;
    const isOver = ['paused', 'rollback_paused'].includes(update.State);
    const ready = slots.filter(slot => isNew(service, slot) && isRunning(slot.task)).length;
    return h('section.sheet.update', { class: isOver ? 'stopped' : '', 'aria-live': 'polite' },
        h('h2', update.State === 'updating' ? 'An update is under way' : update.State === 'rollback_started' ? 'The service returns to the version before' : 'The update has stopped'),
        h('progress', { max: slots.length || 1, value: ready, 'aria-label': 'Replicas with the new version' }),
        h('p', `${ready} of ${count(slots.length, 'replica')} ${ready === 1 ? 'runs' : 'run'} the new version.${slots.some(slot => !isNew(service, slot)) ? ' The others are outlined.' : ''}`),
        update.Message && !/in progress$/.test(update.Message) && h('p.reason', update.Message));
}

function reasons(slots) {
    const bad = new Map(slots.filter(slot => slot.reason && slot.look !== 'runs').map(slot => [slot.reason, slot]));
    return [
        slots.some(slot => slot.look !== 'runs') && legend(new Set(slots.map(slot => slot.look))),
        ...[...bad].slice(0, 4).map(([reason, slot]) => h('p.reason', { key: reason }, `${taskName(slot.task)}: ${reason}`)),
    ];
}

function traffic(service, slots, networks) {
    const running = slots.filter(slot => isRunning(slot.task));
    const nodes = [...new Set(running.map(slot => nodeName(slot.task.NodeID)))];
    const ports = (service.Endpoint?.Ports ?? []).filter(port => port.PublishedPort);
    const addresses = service.Endpoint?.VirtualIPs ?? [];
    return h('ul.plain',
        ports.map(port => h('li', { key: `${port.PublishedPort}/${port.Protocol}` },
            h('b', `Port ${port.PublishedPort}${port.Protocol === 'tcp' ? '' : ` (${port.Protocol})`}`),
            port.PublishMode === 'host' ? ' on the nodes with a task' : ' on every node',
            ` leads to port ${port.TargetPort} of ${running.length === 0 ? 'no task: none runs' : `${count(running.length, 'task')} on ${nodes.length > 4 ? count(nodes.length, 'node') : nodes.join(', ')}`}.`)),
        addresses.map(address => h('li', { key: address.NetworkID }, 'In the network ', h('b', networks.get(address.NetworkID) ?? address.NetworkID.slice(0, 12)),
            `, other services reach it as ${service.Spec.Name}${address.Addr ? ` at ${address.Addr.split('/')[0]}` : ''}.`)),
        ports.length + addresses.length === 0 && h('li', 'No port is published, and it is in no network with other services.'));
}

const isSecret = name => /pass|secret|token|key|credential/i.test(name);

function environment(service, shown, refresh) {
    const variables = service.Spec.TaskTemplate.ContainerSpec?.Env ?? [];
    return variables.length === 0 ? h('p.soft', 'No variables are set.') : facts(variables.map(text => {
        const [name, ...rest] = text.split('=');
        const value = rest.join('=');
        return [name, isSecret(name) && value && !shown.has(name)
            ? h('button.quiet', { 'aria-label': `Show the value of ${name}`, onclick: () => { shown.add(name); refresh(); } }, 'Show')
            : h('code', value)];
    }));
}

function settings(service, networks) {
    const { TaskTemplate: task, UpdateConfig: update } = service.Spec;
    const container = task.ContainerSpec ?? {};
    const amounts = amount => [amount?.NanoCPUs && `${amount.NanoCPUs / 1e9} CPU`, amount?.MemoryBytes && size(amount.MemoryBytes, 1024)].filter(Boolean).join(', ');
    return facts([
        ['Command', [...container.Command ?? [], ...container.Args ?? []].join(' ')],
        ['Reserved', amounts(task.Resources?.Reservations)],
        ['Limit', amounts(task.Resources?.Limits)],
        ['Placement', (task.Placement?.Constraints ?? []).join(', ')],
        ['Networks', (task.Networks ?? []).map(network => networks.get(network.Target) ?? network.Target).join(', ')],
        ['Mounts', (container.Mounts ?? []).map(mount => h('div', `${mount.Source || mount.Type} → ${mount.Target}`))],
        ['Secrets', (container.Secrets ?? []).map(secret => secret.SecretName).join(', ')],
        ['Configs', (container.Configs ?? []).map(config => config.ConfigName).join(', ')],
        ['Updates', update && `${update.Parallelism || 'all'} at once${update.Delay ? `, ${span(update.Delay / 1e9)} apart` : ''}, ${update.Order === 'start-first' ? 'the new task starts first' : 'the old task stops first'}`],
        ...Object.entries(service.Spec.Labels ?? {}).filter(([name]) => name.startsWith('com.docker.stack.namespace')).map(([, stack]) => ['Stack', stack]),
    ]);
}

/** The newest tasks: a service can have thousands. */
const mostShown = 50;

const history = (service, tasks) => table('history', [...tasks].sort((a, b) => a.Status.Timestamp < b.Status.Timestamp ? 1 : -1).slice(0, mostShown), [
    { name: 'Task', show: task => h('a', { href: `/tasks/${task.ID}` }, taskName(task)) },
    { name: 'Changed', by: task => -Date.parse(task.Status.Timestamp), show: task => time(task.Status.Timestamp) },
    { name: 'Node', by: task => nodeName(task.NodeID), show: task => nodeName(task.NodeID) },
    { name: 'State', by: task => task.Status.State, show: task => h('span.tag', { class: hasFailed(task) ? 'fails' : task.Status.State === 'running' ? 'runs' : hasEnded(task) ? '' : 'starts' }, task.Status.State) },
    { name: 'Reason', show: task => task.Status.Err ?? '' },
], { key: task => task.ID, label: `Tasks of ${service.Spec.Name}`, empty: 'It has had no tasks yet.' });

/** Posts a changed copy of the spec. The version tells the manager if somebody else was faster. */
async function update(service, change, query = {}) {
    const now = await get(`/services/${service.ID}`);
    const spec = structuredClone(now.Spec);
    change(spec);
    await post(`/services/${service.ID}/update`, spec, { query: { version: now.Version.Index, ...query } });
}

function scale(service) {
    const { Name: name } = service.Spec;
    const now = service.Spec.Mode.Replicated.Replicas ?? 1;
    ask({
        title: `Scale ${name}`, action: 'Scale',
        fields: () => h('label', 'Replicas', h('input', { name: 'replicas', type: 'number', min: 0, max: 100_000, required: true, defaultValue: now, autofocus: true })),
        same: ({ replicas = now }) => `orch service scale ${quote(name)}=${quote(replicas)}`,
        run: ({ replicas }) => update(service, spec => spec.Mode.Replicated.Replicas = Number(replicas)),
        done: ({ replicas }) => `${name} gets ${count(Number(replicas), 'replica')}`,
    });
}

function setImage(service) {
    const { Name: name } = service.Spec;
    const now = image(service.Spec.TaskTemplate.ContainerSpec?.Image);
    ask({
        title: `Change the image of ${name}`, text: 'Its tasks are replaced as its update settings say.', action: 'Update',
        fields: () => h('label', 'Image', h('input', { name: 'image', required: true, defaultValue: now, spellcheck: 'false', autofocus: true })),
        same: ({ image: wanted = now }) => `orch service update --image ${quote(wanted)} ${quote(name)}`,
        run: ({ image: wanted }) => update(service, spec => spec.TaskTemplate.ContainerSpec.Image = wanted.trim()),
        done: ({ image: wanted }) => `${name} is updated to ${wanted}`,
    });
}

const restart = service => ask({
    title: `Restart ${service.Spec.Name}`, text: 'Each task is replaced by a new one, as the update settings say.', action: 'Restart',
    same: `orch service update --force ${quote(service.Spec.Name)}`, done: `${service.Spec.Name} restarts`,
    run: () => update(service, spec => spec.TaskTemplate.ForceUpdate = (spec.TaskTemplate.ForceUpdate ?? 0) + 1),
});

const rollBack = service => act(`${service.Spec.Name} returns to the version before`, `orch service rollback ${quote(service.Spec.Name)}`,
    () => update(service, () => null, { rollback: 'previous' }));

const removeService = service => ask({
    title: `Remove ${service.Spec.Name}?`, text: 'Its tasks stop, and their logs go with them. Volumes stay.', action: 'Remove', name: service.Spec.Name,
    same: `orch service rm ${quote(service.Spec.Name)}`, done: `${service.Spec.Name} is removed`,
    run: async () => {
        await remove(`/services/${service.ID}`);
        go('/services');
    },
});
