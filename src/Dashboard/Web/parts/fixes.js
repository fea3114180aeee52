// The button of each kind of fix that lib/diagnosis.js names.
import { activate, backUpCluster, drain, removeNode } from '../actions/node.js';
import { replaceCertificate } from '../actions/payload.js';
import { rollBack } from '../actions/rollback.js';
import { promote, restart, resume, runNow, scale, setImage } from '../actions/service.js';
import { setCommand, setConstraints, setHealthCheck, setPorts, setResources, setRoutePort, setVariable } from '../actions/settings.js';
import { abandon, backUp, move, restore } from '../actions/volume.js';
import { live } from '../lib/live.js';
import { nodePath, routePath, servicePath, stackPath, taskPath, volumePath } from '../lib/paths.js';
import { mayAdminister, mayChange } from '../lib/session.js';
import { stackOf } from '../lib/stacks.js';
import { status } from '../lib/status.js';
import { nodeName } from '../lib/tasks.js';
import { h } from '../lib/view.js';

const maxButtons = 3;

const onService = (label, run, applies = () => true) => fix =>
    fix.service && mayChange(fix.service) && applies(fix) && { label, run: () => run(fix.service, fix.route) };
const onNode = (label, run, isRisky) => ({ node }) => node && mayAdminister() && { label, isRisky, run: () => run(node) };
const onVolume = (label, run, isRisky) => ({ volume }) => {
    const row = status.volumes.value?.find(one => one.Volume.Name === volume);
    return row && mayAdminister() && { label, isRisky, run: () => run(row) };
};

/** Each returns { label, run } or { label, href }; or nothing, if the fix does not apply or the user may not use it. */
const kinds = {
    rollBack: onService('Roll back', rollBack),
    resume: onService('Resume', resume),
    promote: onService('Promote', promote),
    restart: onService('Restart', restart),
    run: onService('Run now', runNow),
    scale: onService('Scale', scale, ({ service }) => service.Spec.Mode.Replicated && !service.AutoscaleStatus),
    image: onService('Change image', setImage),
    resources: onService('Change resources', setResources),
    constraints: onService('Change constraints', setConstraints),
    command: onService('Change command', setCommand),
    variable: onService('Set a variable', setVariable),
    healthCheck: onService('Change health check', setHealthCheck),
    ports: onService('Change ports', setPorts, ({ service }) => service.Spec.EndpointSpec?.Ports?.length > 0),
    routePort: onService('Set the port', setRoutePort, ({ service }) => service.Spec.Orch?.Routes?.length > 0),
    certificate: onService('Replace certificate', (_, route) => replaceCertificate(route), ({ route }) => route?.Certificate),
    drain: onNode('Drain', drain),
    removeNode: onNode('Remove node', removeNode, true),
    backUpCluster: onNode('Back up now', backUpCluster),
    activate: () => {
        const node = [...live.nodes.values()].find(one => one.Status.State === 'ready' && one.Spec.Availability !== 'active');
        return node && mayAdminister() ? { label: `Activate ${nodeName(node.ID)}`, run: () => activate(node) } : kinds.nodes();
    },
    backUp: onVolume('Back up now', backUp),
    restore: onVolume('Restore', restore, true),
    move: onVolume('Move', move),
    abandon: onVolume('Abandon', abandon, true),
    log: ({ service, task }) =>
        ({ label: 'Show logs', href: live.tasks.has(task) ? taskPath(task) : servicePath(service.Spec.Name, 'logs') }),
    versions: ({ service }) => ({ label: 'Show versions', href: servicePath(service.Spec.Name, 'versions') }),
    file: ({ service }) => stackOf(service?.Spec.Labels) && mayChange(service)
        && { label: 'Edit stack file', href: stackPath(stackOf(service.Spec.Labels), 'file') },
    node: ({ node }) => node && { label: 'Show node', href: nodePath(node.ID) },
    route: ({ host }) => ({ label: 'Show route', href: routePath(host) }),
    volume: ({ volume }) => ({ label: 'Show volume', href: volumePath(volume) }),
    keptCopy: ({ volume }) => ({ label: 'Show the other copy', href: volumePath(volume) }),
    nodes: () => ({ label: 'Show nodes', href: '/nodes' }),
    routes: () => ({ label: 'Show routes', href: '/routes' }),
    secrets: () => mayAdminister() && { label: 'Add a secret', href: '/secrets' },
    images: () => mayAdminister() && { label: 'Free disk space', href: '/images' },
};

/** The first button is the main one if `isUrgent`, unless it gives something up. Links to the open page are left out. */
export const fixButtons = (fixes, isUrgent) => fixes
    .map(fix => kinds[fix.kind]({ ...fix, service: live.services.get(fix.service), node: live.nodes.get(fix.node) }))
    .filter(fix => fix && fix.href !== location.pathname + location.search).slice(0, maxButtons)
    .map(({ label, run, href, isRisky }, i) =>
        h(href ? 'a.button' : 'button',
            { key: label, class: isRisky ? 'risky' : i === 0 && isUrgent ? 'main' : null, href, onclick: run }, label));
