// A service: its state, an update as it goes on, its usage, history, addresses, logs, terminal, versions, settings and tasks.
import { rollBack } from '../actions/rollback.js';
import { pause, removeService, restart, runNow, scale, setImage } from '../actions/service.js';
import { get } from '../lib/api.js';
import { live } from '../lib/live.js';
import { outputLog } from '../lib/logsources.js';
import { stackPath, taskPath } from '../lib/paths.js';
import { poll } from '../lib/poll.js';
import { allowOf, networksOf } from '../lib/reach.js';
import { mayChange, mayRemove } from '../lib/session.js';
import { hasEnded, hasFailed, isRunning } from '../lib/slots.js';
import { stackOf } from '../lib/stacks.js';
import { isJob, replicasOf } from '../lib/states.js';
import { lostFolders, problems, serviceStates } from '../lib/status.js';
import { findService, nodeName, slotsOf, taskName, withTaskNames } from '../lib/tasks.js';
import { followUsage } from '../lib/usage.js';
import { h } from '../lib/view.js';
import { capitalized, count, short } from '../lib/words.js';
import { addresses, openOn, openTo, portAddress, publishedPorts, routesOf } from '../parts/addresses.js';
import { autoscaling } from '../parts/autoscale.js';
import { facts } from '../parts/facts.js';
import { followHistory } from '../parts/history.js';
import { button, card, dotted, head, nodeLink, tabs, tag } from '../parts/layout.js';
import { log } from '../parts/log.js';
import { followOutdated } from '../parts/outdated.js';
import { problemList } from '../parts/problems.js';
import { replicaShell } from '../parts/replicashell.js';
import { followTraffic, routeTable } from '../parts/routes.js';
import { runCards, runLog } from '../parts/runs.js';
import { imageOf } from '../parts/services.js';
import { settings } from '../parts/settings.js';
import { table } from '../parts/table.js';
import { tally, tiles } from '../parts/tile.js';
import { time } from '../parts/time.js';
import { serviceCharts, usageNote } from '../parts/usage.js';
import { followVersions } from '../parts/versions.js';
import { waiting } from '../parts/waiting.js';

const maxLargeTiles = 200;

export const title = view => view.params.id;

export function open(view) {
    const { params: { id: name }, signal } = view;
    const revealed = new Set();
    const subject = () => JSON.stringify(findService(name)?.Spec.TaskTemplate.Networks);
    const networks = poll(() => get('/networks', { signal }), { every: 60_000, signal, subject });
    const networkName = id => networks.value?.find(network => network.Id === id)?.Name ?? short(id);
    const [usage, versions] = [followUsage(view), followVersions(view, 'service', name)];
    const traffic = followTraffic(view, () => Boolean(findService(name)) && routesOf(findService(name)).length > 0);
    const shell = replicaShell(view);
    const outdated = followOutdated(view);
    const charts = followHistory(view, () => ({ service: [name] }));
    view.show(() => {
        const service = findService(name);
        if (!service)
            return waiting() ?? head({
                parents: [['Services', '/services']], title: name, about: 'This service does not exist. It may have been removed.',
            });
        const hosts = routesOf(service).map(row => row.Route.Host);
        const lostFolder = lostFolders().get(service.ID);
        const isOwn = one => one.SubjectID === service.ID || one === lostFolder || (one.Kind === 'route' && hosts.includes(one.Subject));
        return [
            top(service, serviceStates()(service), outdated(service)),
            problemList(problems().filter(isOwn)),
            progress(service),
            tabs(view, [
                ['overview', 'Overview', () => overview(service, usage, traffic, networkName)],
                ['history', 'Metrics', charts],
                ['logs', 'Logs', () => view.query.has('run') ? runLog(service, view.query.get('run'))
                    : log(outputLog(`/services/${service.ID}/logs`, service.Spec.Name, { hasTasks: true }))],
                mayChange(service) && !isJob(service) && ['terminal', 'Terminal', () => shell(service)],
                ['versions', 'Deploys', () => versions(mayChange(service))],
                ['settings', 'Settings', () => settings(service, { revealed, networkName })],
                ['tasks', 'Tasks', () => history(service)],
            ]),
        ];
    });
}

function top(service, state, mark) {
    const { Name: name, Mode: mode, Labels: labels } = service.Spec;
    const stack = stackOf(labels);
    // After a rollback the previous version is the one that failed. The tab "Versions" still leads to it.
    const hasPrevious = service.PreviousSpec && !service.UpdateStatus?.State?.startsWith('rollback');
    return head({
        parents: stack ? [['Stacks', '/stacks'], [stack, stackPath(stack)]] : [['Services', '/services']], title: name, state,
        about: dotted(imageOf(service), mark, ['updated ', time(service.UpdatedAt)], addresses([service], 2)),
        actions: [
            mayChange(service) && [
                mode.Replicated && !service.AutoscaleStatus && button('Scale', () => scale(service)),
                button('Change image', () => setImage(service)),
                isJob(service) ? button('Run now', () => runNow(service)) : button('Restart', () => restart(service)),
                hasPrevious && button('Roll back', () => rollBack(service)),
            ],
            mayRemove(service) && button('Remove', () => removeService(service), 'risky'),
        ],
    });
}

const isUpdating = service => ['updating', 'rollback_started', 'paused', 'rollback_paused'].includes(service.UpdateStatus?.State);

const isNew = (service, slot) => slot.task.SpecVersion?.Index === service.SpecVersion?.Index;

/** An update: the replicas that have the new version, and what it waits for. A stopped one has its buttons in its problem. */
function progress(service) {
    if (!isUpdating(service))
        return null;
    const { State: state, Message: message = '', CanarySince: canarySince, IsPromoted: isPromoted } = service.UpdateStatus;
    const [isStopped, isRollback] = [state.endsWith('paused'), state.startsWith('rollback')];
    const ready = slotsOf(service).filter(slot => isNew(service, slot) && slot.look === 'runs').length;
    const wanted = Math.max(ready, replicasOf([service])[1]);
    const heading = `${isRollback ? 'Rollback' : 'Update'} ${!isStopped ? 'in progress' : service.UpdatesPaused ? 'paused' : 'stopped'}`;
    const awaitsPromotion = state === 'updating' && canarySince && !isPromoted;
    return h('section.card.update', { key: 'update', class: isStopped ? 'stopped' : null, 'aria-live': 'polite' },
        h('div',
            h('h2', heading),
            h('span.gauge', h('span', { style: { width: `${100 * ready / (wanted || 1)}%` } })),
            h('p', `The ${isRollback ? 'previous' : 'new'} version is running on ${ready} of ${count(wanted, 'replica')}.`),
            !isStopped && message && capitalized(message) !== heading && h('p.soft', capitalized(withTaskNames(message)))),
        !isStopped && !awaitsPromotion && mayChange(service) && button('Pause', () => pause(service)));
}

function overview(service, usage, traffic, networkName) {
    const slots = slotsOf(service);
    const charts = serviceCharts(usage, service.ID, service.Spec.TaskTemplate.Resources?.Limits, replicasOf([service])[0]);
    return [
        service.ScheduleStatus && runCards(service),
        card('Replicas', tally(slots), slots.length === 0 ? h('p.empty', 'The service has no tasks.') : h('div.body', tiles(slots, {
            showsNode: true, small: slots.length > maxLargeTiles, label: `Replicas of ${service.Spec.Name}`,
            isOld: slot => isUpdating(service) && !isNew(service, slot),
        }))),
        autoscaling(service),
        charts.length > 0 && h('div.charts', { key: 'charts' }, charts),
        usageNote(usage, slots.map(slot => slot.task.NodeID)),
        routesOf(service).length > 0 && card('Routes', null, routeTable(routesOf(service), traffic)),
        card('Network', null, network(service, networkName)),
    ];
}

function whoMayConnect(service) {
    const others = allowOf(service)?.filter(name => name !== service.Spec.Name);
    return !others ? 'Every task on its networks.' : [
        'Of the tasks on its networks, only its own replicas',
        others.map((name, index) => [index < others.length - 1 ? ', ' : ' and ', h('code', { key: name }, name)]), '.',
    ];
}

function network(service, networkName) {
    const rows = [
        ...publishedPorts(service).map(port => [`Port ${port.PublishedPort}/${port.Protocol ?? 'tcp'}`, [
            portAddress(service, port), ` forwards to port ${port.TargetPort}. It is open on ${openOn(port)}, to ${openTo(port)}.`,
        ]]),
        ...(service.Endpoint?.VirtualIPs ?? []).filter(address => networkName(address.NetworkID) !== 'ingress').map(address => [
            networkName(address.NetworkID),
            [allowOf(service) ? 'Allowed services reach it as ' : 'Other services reach it as ', h('code', service.Spec.Name),
                address.Addr && [' or ', h('code', address.Addr.split('/')[0])], '.'],
        ]),
        ...networksOf(service).length > 0 ? [['Who may connect', whoMayConnect(service)]] : [],
    ];
    return rows.length > 0 ? facts(rows) : h('p.empty', 'This service publishes no ports and shares no network with other services.');
}

const taskTone = task => hasFailed(task) ? 'fails' : isRunning(task) ? 'runs' : hasEnded(task) ? 'ended' : 'starts';

const history = service => table('history', live.tasksOf(service.ID), [
    { name: 'Task', show: task => h('a', { href: taskPath(task.ID) }, taskName(task)) },
    { name: 'Since', class: 'nowrap', by: task => -Date.parse(task.Status.Timestamp), show: task => time(task.Status.Timestamp) },
    { name: 'Node', by: task => nodeName(task.NodeID), show: task => task.NodeID && nodeLink(task.NodeID) },
    { name: 'State', by: task => task.Status.State, show: task => tag({ word: capitalized(task.Status.State), tone: taskTone(task) }) },
    { name: 'Error', show: task => task.Status.Err },
], { key: task => task.ID, label: `Tasks of ${service.Spec.Name}`, empty: 'This service has had no tasks yet.' });
