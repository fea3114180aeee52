// What fails in the cluster. The server finds it by the rules of "orch top" and tells it after every change; this adds what helps.
import { follow, lines } from './api.js';
import { changed, live } from './live.js';
import { count } from './words.js';

const pause = 3_000;

/** Advice by the cause that the server found (TroubleCause.cs). */
const adviceByCause = {
    NodeCondition: '', // it names its remedy itself
    Volume: '',
    NodeLeft: 'If it is gone for good, remove it: orch node rm.',
    NodeUnreachable: 'Start its daemon, or the host. If it is gone for good, remove the node: its tasks run elsewhere.',
    ManagerUnreachable: 'Check the network between the managers: most of them must reach each other.',
    UpdatePaused: 'Roll back to the version before it, or deploy a mended one.',
};

/** Advice by a task's error, which managers and nodes of every release report only as text. The first that matches is shown. */
const advices = [
    [/no such image|pull|manifest unknown/i, 'Check the image’s name. If its registry needs a login, log in and deploy with --with-registry-auth.'],
    [/out of memory/i, 'Raise the service’s memory limit, or find out why the program needs so much.'],
    [/insufficient resources/i, 'Lower what each task reserves, free some room, or add a node.'],
    [/scheduling constraints/i, 'No node has the labels that the service asks for: label a node, or change the constraint.'],
    [/not available for new tasks/i, 'The nodes are drained, paused or down: make one active again, or add a node.'],
    [/max replicas per node/i, 'Each node has as many replicas as the service allows: add a node, or raise the limit.'],
    [/port already in use/i, 'Another service has this port on the same hosts: choose another port, or publish it in ingress mode.'],
    [/unsupported platform/i, 'The image is for other processors than the nodes have: build it for theirs.'],
    [/missing plugin/i, 'Install the plugin on the nodes, or use another driver.'],
    [/non-zero exit \(127\)|not found|no such file/i, 'The program is not in the image: check the command and its arguments.'],
    [/unhealthy|health check/i, 'The program runs, but its health check fails: look at its logs.'],
    [/listens? on /, 'No published port leads to the program: publish the port on which it listens, or change that port.'],
    [/ends by itself/, 'Give the service a command that keeps running, or make it a job.'],
    [/non-zero exit/i, 'The program ended by itself with an error: its last log lines tell why.'],
];

const adviceFor = trouble => adviceByCause[trouble.Cause] ?? advices.find(([words]) => words.test(trouble.Reason))?.[1] ?? '';

let troubles = [];
let byTask = new Map();
let problem = '';

/** Why it is not known what fails, as a sentence; empty: it is known. While the manager is away, the page says so already. */
export const obstacle = () => live.state === 'live' ? problem : '';

/** What a task's place suffers from; undefined: nothing. */
export const troubleOf = id => byTask.get(id);

/** A new object after each change of what fails. */
export const troublesNow = () => troubles;

/** Hears what fails as long as the page is open. */
export async function followTroubles() {
    for (let misses = 0; ; misses++) {
        try {
            for await (const all of lines(await follow('/own/troubles', {}))) {
                troubles = all;
                problem = '';
                misses = -1;
                byTask = new Map(all.flatMap(trouble => trouble.Tasks.map(id => [id, trouble])));
                changed();
            }
            if (misses > 0) // once is a manager that went away
                problem = 'The dashboard cannot read the cluster: its command tells why in the terminal.';
        } catch (failure) {
            problem = failure.message;
            changed();
        }
        do
            await new Promise(resolve => setTimeout(resolve, pause));
        while (live.state !== 'live');
    }
}

/** All problems, the worst first: { id, owner, subject, href, text, reason, advice, since, next, givenUp, logs }. */
export const problems = () => troubles.map(trouble => ({
    id: `${trouble.ID} ${trouble.Name} ${trouble.Reason}`, owner: trouble.ID, subject: trouble.Name, href: hrefOf(trouble), text: textOf(trouble),
    reason: `${trouble.Reason}${trouble.Times > 1 ? ` (${trouble.Times} times)` : ''}`, advice: adviceFor(trouble),
    since: trouble.Since, next: trouble.Next, givenUp: trouble.GivenUp, logs: trouble.Ended,
}));

const hrefOf = ({ Kind: kind, ID: id, Cause: cause }) => cause === 'Volume' ? '/volumes'
    : kind === 'node' ? `/nodes/${id}` : `/services/${encodeURIComponent(live.services.get(id)?.Spec.Name ?? id)}`;

function textOf({ ID: id, Tasks: tasks }) {
    if (tasks.length === 0)
        return '';
    const { RunningTasks: running = 0, DesiredTasks: wanted = 0 } = live.services.get(id)?.ServiceStatus ?? {};
    const waits = /^(new|pending)$/.test(live.tasks.get(tasks[0])?.Status.State);
    const verb = waits ? 'wait' : 'fail';
    return `${tasks.length === 1 ? ` ${verb}s` : `: ${count(tasks.length, 'task')} ${verb}`}, ${running} of ${wanted} run`;
}
