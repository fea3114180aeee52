// The logs that parts/log.js shows. A source is { name, read }: read(query, signal) resolves to the lines
// { at, source, text, isError } of a query { since, until, tail, follow }.
import { follow, lines } from './api.js';
import { logLines } from './frames.js';
import { live } from './live.js';
import { sortableTime } from './logbuffer.js';
import { nodeName } from './tasks.js';
import { short } from './words.js';

/** The output of a container, a task or, with `hasTasks`, a service. `run` chooses one run of a job. */
export const outputLog = (path, name, { hasTasks = false, run } = {}) => ({
    name,
    read: async (query, signal) => parseOutput(
        await follow(path, { signal, query: { stdout: 1, stderr: 1, timestamps: 1, details: hasTasks ? 1 : 0, run, ...query } }),
        hasTasks),
});

async function* parseOutput(response, hasTasks) {
    for await (const { isError, text } of logLines(response)) {
        const [start, at, details = ''] = (hasTasks ? /^(\S+Z) (\S*) ?/ : /^(\S+Z) ?/).exec(text) ?? [''];
        const task = /com\.docker\.swarm\.task\.id=(\w+)/.exec(details)?.[1];
        yield {
            at: sortableTime(at ?? new Date().toISOString()), source: task ? writerOf(task) : '', text: text.slice(start.length), isError,
        };
    }
}

function writerOf(id) {
    const task = live.tasks.get(id);
    return !task ? short(id) : task.Slot ? `#${task.Slot}` : nodeName(task.NodeID);
}

/** The requests to a host name, from the proxies of all nodes. */
export const accessLog = host => ({
    name: host,
    read: async ({ since, tail, follow: isFollowed }, signal) =>
        parseRequests(await follow('/orch/routes/logs', { signal, query: { name: host, since, tail, follow: isFollowed } })),
});

async function* parseRequests(response) {
    for await (const entry of lines(response)) {
        const words = entry.Problem ? [`The log of this node is missing: ${entry.Problem}`]
            : [entry.Status, entry.Method, entry.Path, `${((entry.Duration ?? 0) / 1e6).toFixed(1)} ms`, entry.Client, entry.Error];
        yield {
            at: sortableTime(entry.Time), source: entry.Node ?? '', text: words.filter(Boolean).join('  '), isError: entry.Status >= 500,
        };
    }
}
