// Turns what the cluster reports into problems, one for each subject, the most harmful first.
//
// A problem is { id, severity, title, href, advice, details, fixes, since, next, givenUp, owner }:
//   severity  'critical': users or data are affected now. 'warning': they may be soon. 'notice': nothing is wrong now.
//   details   the cluster's own error texts
//   fixes     the buttons, the most likely remedy first
//   owner     the id of the service or node, the name of the volume, or the host of the route
import { adviseOnCondition, adviseOnTask, volumeFixes } from './advice.js';
import { nodePath, routePath, servicePath, volumePath } from './paths.js';
import { quorumOf } from './quorum.js';
import { isJob, replicasOf } from './states.js';
import { capitalized, count, span } from './words.js';

const severities = ['critical', 'warning', 'notice'];

/** A certificate from a secret is not renewed by the cluster, so its end is announced this many milliseconds before. */
const expiryNotice = 14 * 86_400_000;

/** cluster: { troubles, services, nodes, routes, health, now }, with maps of services and nodes by id. */
export function diagnose(cluster) {
    const { troubles, services, health } = cluster;
    const withCause = (...causes) => troubles.filter(trouble => causes.includes(trouble.Cause));
    const ofServices = groups(withCause('Task', 'UpdatePaused', 'Rollback'), trouble => trouble.ID)
        .filter(([{ ID: id }]) => services.has(id)).map(own => serviceProblem(services.get(own[0].ID), own, cluster.routes));
    const failing = new Set(ofServices.filter(problem => problem.severity !== 'notice').map(problem => problem.owner));
    // The sort is stable, and a cause comes before its effects: managers, nodes, volumes, services, routes.
    return [
        ...health?.Problem ? [clusterProblem(health.Problem)] : [],
        ...withCause('NodeLeft', 'NodeUnreachable', 'ManagerUnreachable').map(trouble => nodeProblem(trouble, cluster)),
        ...withCause('NodeCondition').map(trouble => conditionProblem(trouble, cluster)),
        ...groups(withCause('Volume'), trouble => trouble.Name).map(volumeProblem),
        ...ofServices,
        ...withCause('Run', 'Schedule', 'Autoscaling').filter(({ ID: id }) => services.has(id) && !failing.has(id)).map(statusProblem),
        ...[...services.values()].filter(service => awaitsPromotion(service) && !failing.has(service.ID)).map(canaryNotice),
        ...groups(cluster.routes, row => row.Route.Host).flatMap(rows => routeProblems(rows, failing, cluster.now)),
    ].sort((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
}

function groups(items, keyOf) {
    const found = new Map();
    for (const item of items)
        found.has(keyOf(item)) ? found.get(keyOf(item)).push(item) : found.set(keyOf(item), [item]);
    return [...found.values()];
}

const distinct = fixes => fixes.filter((fix, i) => fixes.findIndex(other => other.kind === fix.kind) === i);

const clusterProblem = reason => ({
    id: 'cluster', severity: 'critical', title: 'The cluster cannot make changes', href: '/nodes', details: [reason],
    advice: 'Tasks keep running, but none is replaced and nothing can be deployed. Bring the managers back.', fixes: [{ kind: 'nodes' }],
});

function nodeProblem({ ID: node, Name: name, Cause: cause, Reason: reason, Since: since }, { nodes }) {
    const { reachable, total, spare } = quorumOf(nodes.values());
    const isLastSpare = Boolean(nodes.get(node)?.ManagerStatus) && spare === 0;
    const state = cause === 'NodeLeft' ? 'has left the cluster' : nodes.get(node)?.Status.State === 'down' ? 'is down' : 'is unreachable';
    const remedy = {
        NodeLeft: 'Remove it from the list of nodes.',
        NodeUnreachable: 'Start the host or its daemon. If it is gone for good, remove it.',
        ManagerUnreachable: 'Check the network between the managers.',
    }[cause];
    return {
        id: `node ${node}`, owner: node, severity: isLastSpare ? 'critical' : 'warning', title: `${name} ${state}`, href: nodePath(node),
        advice: isLastSpare ? `${reachable} of ${total} managers remain: the loss of another one stops the cluster. ${remedy}` : remedy,
        details: [reason], since, fixes: [...state === 'is unreachable' ? [] : [{ kind: 'removeNode', node }], { kind: 'node', node }],
    };
}

function conditionProblem({ ID: node, Name: name, Reason: reason, Since: since }, { services, nodes }) {
    const [, type, message] = /^(\w*): (.*)$/s.exec(reason) ?? [null, '', reason];
    const [title, kind] = adviseOnCondition(type);
    const subject = nodes.get(node)?.Status.Conditions?.find(one => one.Message === message)?.Subject;
    const publisher = kind === 'ports' ? [...services.values()]
        .find(service => service.Endpoint?.Ports?.some(port => `${port.PublishedPort}/${port.Protocol}` === subject)) : undefined;
    // Only the backups into the cluster's repository can be made on request.
    const applies = kind === 'ports' ? publisher : kind === 'backUpCluster' ? subject === 'repository' : kind;
    return {
        id: `node ${node} ${reason}`, owner: node, severity: 'warning', title: `${name} ${title}`, href: nodePath(node), since,
        advice: `${capitalized(message.replace(/\.$/, ''))}.`, details: [],
        fixes: [...applies ? [{ kind, node, service: publisher?.ID }] : [], { kind: 'node', node }],
    };
}

function volumeProblem(troubles) {
    const name = troubles[0].Name.replace(/^volume /, '');
    const text = troubles.map(trouble => trouble.Reason).join('\n');
    const [, severity, title] = [
        [/which is down|which was removed|is not in place/, 'critical', `The volume ${name} is not available`],
        [/empty or older volume/, 'critical', `The volume ${name} lacks data`],
        [/the writes between/, 'warning', `The volume ${name} has lost its last writes`],
        [/backup|backed up/, 'warning', `The volume ${name} is not backed up`],
        [/./, 'warning', `The volume ${name} needs attention`],
    ].find(([words]) => words.test(text));
    return {
        id: `volume ${name}`, owner: name, severity, title, href: volumePath(name), details: [], fixes: volumeFixes(name, text),
        advice: troubles.map(trouble => `${capitalized(trouble.Reason.replace(/\.$/, ''))}.`).join(' '),
    };
}

function serviceProblem(service, troubles, routes) {
    const { ID: id, Spec: { Name: name }, UpdateStatus: update } = service;
    const fix = kind => ({ kind, service: id });
    const failures = troubles.filter(trouble => trouble.Cause === 'Task');
    const isPaused = troubles.some(trouble => trouble.Cause === 'UpdatePaused');
    const common = { id: `service ${id}`, owner: id, href: servicePath(name), since: (failures[0] ?? troubles[0]).Since };
    // After a rollback the previous version is the one that failed.
    const rollBack = service.PreviousSpec && !update?.State?.startsWith('rollback') ? [fix('rollBack')] : [];
    if (failures.length === 0 && !isPaused) {
        const title = `${name} ${update?.State === 'rollback_started' ? 'is being' : 'was'} rolled back`;
        return { ...common, severity: 'notice', title, details: [], fixes: [fix('versions')] };
    }
    if (failures.length === 0) {
        return service.UpdatesPaused
            ? { ...common, severity: 'notice', title: `Updates of ${name} are paused`, details: [], fixes: [fix('resume')] }
            : {
                ...common, severity: 'warning', title: `The update of ${name} has stopped`,
                details: [update?.Message ?? troubles[0].Reason],
                advice: 'Roll back, or resume the update if the cause is fixed.', fixes: [...rollBack, fix('resume')],
            };
    }
    const advices = failures.map(adviseOnTask);
    // A route to the wrong port has no problem of its own while its service has one.
    const misled = routes.filter(row => row.ServiceID === id && row.Problems?.some(text => /^the program listens .*, not on /.test(text)));
    const fixes = [...misled.map(row => ({ ...fix('routePort'), route: row.Route })), ...advices.flatMap(one => one.fixes)];
    const [severity, title] = harmOf(service, failures, isPaused);
    return {
        ...common, severity, title, advice: advices.find(one => one.advice)?.advice,
        details: failures.map(({ Reason: reason, Times: times }) => times > 1 ? `${reason} (${times} times)` : reason),
        next: failures.find(one => one.Next)?.Next, givenUp: failures.find(one => one.GivenUp)?.GivenUp,
        fixes: distinct([
            ...isPaused || update?.State === 'updating' ? rollBack : [], ...fixes, ...update?.State === 'completed' ? rollBack : [],
            ...failures.some(one => one.GivenUp) ? [fix('restart')] : [],
        ]),
    };
}

/** A problem that the status of a job's runs, or of autoscaling, records. */
function statusProblem({ ID: id, Name: name, Cause: cause, Reason: reason, Since: since }) {
    const [title, ...kinds] = {
        Run: [`The last run of ${name} has failed`, 'log', 'run'],
        Schedule: [`The schedule of ${name} is stopped`, 'file', 'run'],
        Autoscaling: [`${name} cannot follow its load`, 'file', 'nodes'],
    }[cause];
    return {
        id: `${cause} ${id}`, owner: id, severity: 'warning', title, href: servicePath(name), since, details: [reason],
        fixes: kinds.map(kind => ({ kind, service: id })),
    };
}

/** [severity, title] of a service whose tasks fail. */
function harmOf(service, failures, isPaused) {
    const { Name: name } = service.Spec;
    const [running, wanted] = replicasOf([service]);
    const tasksWith = test => failures.filter(test).reduce((sum, failure) => sum + failure.Tasks.length, 0);
    if (isJob(service))
        return ['warning', `The job ${name} fails`];
    if (running === 0)
        return ['critical', `${name} is down`];
    if (tasksWith(failure => /listens? on /.test(failure.Reason)) >= running)
        return ['critical', `${name} does not respond`];
    if (isPaused)
        return ['warning', `The update of ${name} has stopped`];
    if (running < wanted)
        return ['warning', `${name} runs ${running} of ${count(wanted, 'replica')}`];
    // Tasks in a crash loop run for a moment each time.
    return [tasksWith(failure => failure.Times > 1) >= running ? 'critical' : 'warning', `${name} keeps failing`];
}

export const awaitsPromotion = ({ UpdateStatus: update }) =>
    update?.State === 'updating' && Boolean(update.CanarySince) && !update.IsPromoted;

const canaryNotice = ({ ID: id, Spec: spec, UpdateStatus: update }) => ({
    id: `canary ${id}`, owner: id, severity: 'notice', title: `${spec.Name} runs a canary`, href: servicePath(spec.Name), details: [],
    since: update.CanarySince, fixes: [{ kind: 'promote', service: id }, { kind: 'rollBack', service: id }],
});

/** The problems of the routes of one host. A route without tasks is the problem of its service. */
function routeProblems(rows, failing, now) {
    const { Host: host } = rows[0].Route;
    const common = { owner: host, href: routePath(host) };
    const isMismatch = text => /^the program (does not listen|.*, not on |.* only on localhost)/.test(text);
    const isOwn = (row, text) => !/^no task of the service/.test(text) && !(failing.has(row.ServiceID) && isMismatch(text));
    const broken = rows.map(row => [row, (row.Problems ?? []).filter(text => isOwn(row, text))]).filter(([, texts]) => texts.length > 0);
    const secured = rows.find(row => row.Route.Certificate) ?? rows.find(row => row.Certificate);
    return [
        ...broken.map(([row, texts]) => {
            const name = host + (row.Route.Path ?? '');
            const isDown = texts.some(text => /^(it is not served|the program|no node runs)/.test(text));
            const kinds = [texts.some(text => /^the program/.test(text)) && 'routePort', 'file', 'route'].filter(Boolean);
            return {
                ...common, id: `route ${row.ServiceID} ${name} ${row.Route.Match}`, severity: isDown ? 'critical' : 'warning',
                details: texts,
                title: `${name} ${isDown ? 'is not served' : 'has a problem'}`,
                fixes: kinds.map(kind => ({ kind, host, route: row.Route, service: row.ServiceID })),
            };
        }),
        ...secured?.Certificate ? certificateProblems(secured, now).map(problem => ({ ...common, ...problem })) : [],
    ];
}

function certificateProblems({ Route: route, ServiceID: service, Certificate: certificate }, now) {
    const [{ Host: host }, { Source: source, NotAfter: end, NextOrder: next, Problem: error }] = [route, certificate];
    const left = Date.parse(end) - now;
    const [severity, title] = !end ? ['critical', error && `${host} has no certificate`]
        : left <= 0 ? ['critical', `The certificate of ${host} has expired`]
        : error ? ['warning', `The certificate of ${host} is not renewed`]
        : ['warning', source === 'secret' && left < expiryNotice && `The certificate of ${host} expires in ${span(left / 1000)}`];
    const advice = {
        secret: 'It comes from a secret, so the cluster does not renew it.',
        acme: 'The name must lead to this cluster, and the certificate authority must reach it on port 80.',
    }[source];
    const fixes = [...source === 'secret' ? [{ kind: 'certificate', service, route }] : [], { kind: 'route', host }];
    return title ? [{ id: `certificate ${host}`, severity, title, advice, details: error ? [error] : [], next, fixes }] : [];
}
