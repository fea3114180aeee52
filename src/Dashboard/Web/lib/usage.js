// The usage of nodes and services in the last hour, from the samples that every node keeps.
import { get } from './api.js';
import { live } from './live.js';
import { poll } from './poll.js';
import { padded, periodOf } from './series.js';

/** Seconds between values. Larger clusters get fewer values, so that a response stays small. */
function step() {
    const series = live.nodes.size + live.services.size;
    return series <= 60 ? 15 : series <= 400 ? 60 : 300;
}

/** The cluster's last response, with which the next page begins. */
let last;

/**
 * Polls until the page is left. The value is { period, nodes, services }: the seconds that the series cover, and maps by id of
 * UsageReport's series. With a task's id, the series of its service counts only that task.
 */
export const followUsage = ({ signal }, task) => poll(async () => {
    const usage = index(await get('/orch/usage', { signal, query: { step: task ? 15 : step(), task } }));
    return task ? usage : last = usage;
}, { every: () => 1000 * Math.min(60, step()), signal, isWanted: () => live.isKnown, value: task ? undefined : last });

function index({ StepSeconds: seconds, Nodes: nodes = [], Services: services = [] }) {
    const period = periodOf(seconds * Math.max(0, ...[...nodes, ...services].map(one => one.MilliCpus?.length ?? 0)));
    const filled = one => ({
        ...one, ...Object.fromEntries(['MilliCpus', 'MemoryBytes', 'DiskBytes'].map(name =>
            [name, padded(one[name] ?? [], period / seconds)])),
    });
    return {
        period, nodes: new Map(nodes.map(node => [node.NodeID, filled(node)])),
        services: new Map(services.map(service => [service.ServiceID, filled(service)])),
    };
}
