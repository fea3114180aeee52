// The usage of nodes and services in the last hour, as columns of tables and as charts. `usage` is the result of followUsage().
import { latest, peak } from '../lib/series.js';
import { mayReadCluster } from '../lib/session.js';
import { nodeName } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { count, cpu, memory, percent, size } from '../lib/words.js';
import { chart, gauge, spark } from './chart.js';

/** Below these values a chart stays flat, so that an idle service looks idle. */
const minCpu = 100;
const minMemory = 4 << 20;

export const periodText = ({ value }) => value && (value.period === 3600 ? 'Last hour' : `Last ${value.period / 60} minutes`);

/** The columns for rows that are services. `isSorted`: the user can sort by them. */
export function serviceUsageColumns({ value }, isSorted = true) {
    const column = (name, member, format, minTop) => {
        const series = service => value?.services.get(service.ID)?.[member];
        const by = isSorted && (service => -(latest(series(service)) ?? -1));
        return value !== null && { name, class: 'usage', by, show: service => spark(series(service), format, { minTop }) };
    };
    return [column('CPU', 'MilliCpus', cpu, minCpu), column('Memory', 'MemoryBytes', memory, minMemory)];
}

/** The columns for rows that are nodes. */
export function nodeUsageColumns({ value }) {
    const column = (name, show) =>
        value !== null && mayReadCluster() && { name, class: 'usage', show: node => show(value?.nodes.get(node.ID) ?? {}) };
    return [
        column('CPU', own => spark(own.MilliCpus, used => percent(used / own.TotalMilliCpus), { top: own.TotalMilliCpus })),
        column('Memory', own => spark(own.MemoryBytes, memory, { top: own.TotalMemoryBytes })),
        column('Disk', own => gauge(latest(own.DiskBytes), own.TotalDiskBytes, `Total: ${size(own.TotalDiskBytes ?? 0)}`)),
    ];
}

/** Says why usage is missing or incomplete; null if it is not. */
export function usageNote({ value, error }, nodeIds) {
    const missing = [...value?.nodes.values() ?? []].filter(node => node.Problem && (nodeIds?.includes(node.NodeID) ?? true));
    const text = error ? `Resource usage is unavailable: ${error}`
        : value === null ? 'Your role may not view resource usage.'
        : missing.length > 2 ? `No usage data from ${count(missing.length, 'node')}.`
        : missing.map(node => `No usage data from ${nodeName(node.NodeID)}: ${node.Problem}.`).join(' ');
    return text ? h('p.note', text) : null;
}

/** The charts of a service, or of one of its `tasks`. `limits` are those of one task. Tasks that end before a sample have no charts. */
export function serviceCharts({ value }, serviceId, limits, tasks) {
    const { MilliCpus: cpus, MemoryBytes: bytes = [] } = value?.services.get(serviceId) ?? {};
    if (peak(bytes) === 0)
        return [];
    const limit = (amount, format) => amount * tasks > 0 && `of ${format(amount * tasks)} limit`;
    const { period } = value;
    return [
        chart({ name: 'CPU', values: cpus, period, format: cpu, minTop: minCpu, note: limit(limits?.NanoCPUs / 1e6, cpu) || 'of one CPU' }),
        chart({ name: 'Memory', values: bytes, period, format: memory, base: 2, minTop: minMemory,
            limit: limits?.MemoryBytes * tasks, note: limit(limits?.MemoryBytes, memory) }),
    ];
}

export function nodeCharts({ value }, id) {
    const own = mayReadCluster() && value?.nodes.get(id);
    if (!own?.TotalMilliCpus)
        return own && !own.Problem && h('p.note', 'The first usage data appears within 30 seconds.');
    const one = (name, values, top, format, total = format(top)) =>
        chart({ name, values, period: value.period, top, format, note: `of ${total}` });
    return h('div.charts',
        one('CPU', own.MilliCpus, own.TotalMilliCpus, used => percent(used / own.TotalMilliCpus), count(own.TotalMilliCpus / 1000, 'CPU')),
        one('Memory', own.MemoryBytes, own.TotalMemoryBytes, memory),
        one('Disk', own.DiskBytes, own.TotalDiskBytes, size));
}
