// The buttons of a problem: one for each remedy that the manager names.
import { activate, backUpCluster, drain, removeNode } from '../actions/node.js';
import { replaceCertificate } from '../actions/payload.js';
import { acknowledge, endSilence, silence } from '../actions/problem.js';
import { rollBack } from '../actions/rollback.js';
import { promote, restart, resume, runNow, scale, setImage } from '../actions/service.js';
import { setCommand, setConstraints, setHealthCheck, setPorts, setResources, setRoutePort, setVariable } from '../actions/settings.js';
import { abandon, backUp, cancelRestore, move, restore } from '../actions/volume.js';
import { live } from '../lib/live.js';
import { nodePath, routePath, servicePath, stackPath, taskPath, volumePath } from '../lib/paths.js';
import { needsPerson } from '../lib/problems.js';
import { mayAdminister, mayChange, mayChangeVolume, mayReadCluster } from '../lib/session.js';
import { stackOf } from '../lib/stacks.js';
import { status } from '../lib/status.js';
import { nodeName } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { pathOrPort } from './addresses.js';
import { routesOf } from './addresses.js';
import { button } from './layout.js';

const maxButtons = 3;

/** `find` returns the second argument of `run`. There is no button if it finds nothing. */
const onService = (label, run, find = () => true) => (problem, service) => {
    const found = service && mayChange(service) && find(service, problem);
    return found && { label, run: () => run(service, found) };
};
const onNode = (label, run) => ({ SubjectID: id }) =>
    live.nodes.has(id) && mayAdminister() && { label, run: () => run(live.nodes.get(id)) };
const onVolume = (label, run, may = mayChangeVolume) => ({ Subject: name }) => {
    const row = status.volumes.value?.find(one => one.Volume.Name === name);
    return row && may(name) && { label, run: () => run(row) };
};

/** The problem's own route; for a problem of tasks, the route to a port on which they do not listen. */
function routeOf(service, { Kind: kind, Subject: host, Arguments: values, Tasks: tasks = [] }) {
    const closed = tasks.flatMap(id => live.tasks.get(id)?.Status.PortMismatch?.Closed ?? []);
    return service.Spec.Orch?.Routes?.find(route =>
        kind === 'route' ? route.Host === host && pathOrPort(route) === (values?.path ?? '') : closed.includes(`${route.Port}/tcp`));
}

/** A node's problem concerns the service that publishes the port in its argument `part`. */
const serviceOf = ({ Kind: kind, SubjectID: id, Arguments: values }) => kind !== 'node' ? live.services.get(id)
    : [...live.services.values()].find(one => one.Endpoint?.Ports?.some(port => `${port.PublishedPort}/${port.Protocol}` === values?.part));

/** Each maps (problem, service) to { label, run } or { label, href }; or to nothing, if it does not apply or the user may not use it. */
const remedies = {
    rollBack: onService('Roll back', rollBack, service => service.PreviousSpec),
    resume: onService('Resume', resume),
    promote: onService('Promote', promote),
    restart: onService('Restart', restart),
    run: onService('Run now', runNow),
    scale: onService('Scale', scale, service => service.Spec.Mode.Replicated && !service.AutoscaleStatus),
    image: onService('Change image', setImage),
    resources: onService('Change resources', setResources),
    constraints: onService('Change constraints', setConstraints),
    command: onService('Change command', setCommand),
    variable: onService('Set a variable', setVariable),
    healthCheck: onService('Change health check', setHealthCheck),
    ports: onService('Change ports', setPorts, service => service.Spec.EndpointSpec?.Ports?.length > 0),
    routePort: onService('Set the port', setRoutePort, routeOf),
    certificate: onService('Replace certificate', (_, { Route: route }) => replaceCertificate(route),
        (service, { Subject: host }) => routesOf(service).find(({ Route: route }) => route.Host === host && route.Certificate)),
    drain: onNode('Drain', drain),
    removeNode: onNode('Remove node', removeNode),
    backUpCluster: onNode('Back up now', backUpCluster),
    acknowledge: problem => problem.Kind === 'node' && mayAdminister() && { label: 'Acknowledge', run: () => acknowledge(problem) },
    activate: () => {
        const node = [...live.nodes.values()].find(one => one.Status.State === 'ready' && one.Spec.Availability !== 'active');
        return node && mayAdminister() ? { label: `Activate ${nodeName(node.ID)}`, run: () => activate(node) } : remedies.nodes();
    },
    backUp: onVolume('Back up now', backUp),
    restore: onVolume('Restore', restore),
    cancelRestore: onVolume('Cancel restore', cancelRestore),
    move: onVolume('Move', move, mayAdminister),
    abandon: onVolume('Abandon', abandon, mayAdminister),
    log: ({ Arguments: values }, service) => service
        && { label: 'Show logs', href: live.tasks.has(values?.task) ? taskPath(values.task) : servicePath(service.Spec.Name, 'logs') },
    versions: ({ Subject: name }) => ({ label: 'Show deploys', href: servicePath(name, 'versions') }),
    file: (_, service) => stackOf(service?.Spec.Labels) && mayChange(service)
        && { label: 'Edit stack file', href: stackPath(stackOf(service.Spec.Labels), 'file') },
    node: ({ SubjectID: id }) => live.nodes.has(id) && { label: 'Show node', href: nodePath(id) },
    route: ({ Subject: host }) => ({ label: 'Show route', href: routePath(host) }),
    volume: ({ Subject: name }) => ({ label: 'Show volume', href: volumePath(name) }),
    keptCopy: ({ Arguments: values }) => mayReadCluster() && { label: 'Show the other copy', href: volumePath(values.kept) },
    volumes: () => ({ label: 'Show volumes', href: '/volumes' }),
    nodes: () => ({ label: 'Show nodes', href: '/nodes' }),
    routes: () => ({ label: 'Show routes', href: '/routes' }),
    secrets: () => mayAdminister() && { label: 'Add a secret', href: '/secrets' },
    images: () => mayAdminister() && { label: 'Free disk space', href: '/images' },
};

const destructiveOf = problem => problem.DestructiveRemedies ?? [];

/** Links to the open page are left out, and so are the remedies of later releases. */
function fixesOf(problem, names) {
    const service = serviceOf(problem);
    const fixes = names.map(name => remedies[name]?.(problem, service))
        .filter(fix => fix && fix.href !== location.pathname + location.search);
    return [...new Map(fixes.map(fix => [fix.label, fix])).values()];
}

/** The safe remedies. The first button is the main one if the problem needs a person. */
export const fixButtons = problem => fixesOf(problem, (problem.Remedies ?? []).filter(name => !destructiveOf(problem).includes(name)))
    .slice(0, maxButtons).map(({ label, run, href }, i) =>
        h(href ? 'a.button' : 'button', { key: label, class: i === 0 && needsPerson(problem) ? 'main' : null, href, onclick: run }, label));

/** The remedies that give data up. They stand below the problem's text, and never among its buttons. */
export const lastResorts = problem => fixesOf(problem, destructiveOf(problem)).map(({ label, run }) => button(label, run, 'quiet last'));

/** The button that makes a problem count as none, or count again. It is there however many remedies the problem has. */
export function dismissButton(problem) {
    if (problem.Remedies?.[0] === 'acknowledge' && problem.Kind === 'node')
        return null; // it is the main button
    const isAcceptable = problem.Remedies?.includes('acknowledge') && problem.Severity !== 'notice';
    const [label, run] = problem.IsPast || isAcceptable ? ['Acknowledge', acknowledge]
        : problem.SilencedUntil ? ['Unsilence', endSilence]
        : needsPerson(problem) ? ['Silence', silence] : [];
    return run && mayAdminister() && button(label, () => run(problem), 'quiet');
}
