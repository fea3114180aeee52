// The logs that parts/log.js shows. A source is { name, read }: read(query, signal) resolves to the lines
// { at, source, text, isError } of a query { since, until, tail, follow, grep }, to a { notice } for lines that are missing,
// and to a { scope } that says what a search has read. Only a source that `searches` heeds `grep`. Its `scope` stands in for a missing one.
import { follow, lines } from './api.js';
import { logLines } from './frames.js';
import { sortableTime } from './logbuffer.js';
import { nodeName } from './tasks.js';

/** The output of a container, a task or, with `hasTasks`, a service. `run` chooses one run of a job. */
export const outputLog = (path, name, { hasTasks = false, run } = {}) => ({
    name,
    searches: true,
    scope: path.startsWith('/containers/') ? 'searched the container’s log' : '',
    read: async (query, signal) => parseOutput(await follow(path, {
        signal, query: { stdout: 1, stderr: 1, timestamps: 1, notices: 1, details: Number(hasTasks), names: 1, run, ...query },
    }), hasTasks),
});

async function* parseOutput(response, hasTasks) {
    for await (const { isError, text, notice, scope } of logLines(response)) {
        if (notice || scope) {
            yield { notice, scope };
            continue;
        }
        const [start, at, details = ''] = (hasTasks ? /^(\S+Z) (\S*) ?/ : /^(\S+Z) ?/).exec(text) ?? [''];
        yield { at: sortableTime(at ?? new Date().toISOString()), source: writerOf(details), text: text.slice(start.length), isError };
    }
}

/** The slot or the node of a line's task. */
function writerOf(details) {
    const label = key => new RegExp(`(?:^|,)com\\.docker\\.swarm\\.${key}=([^,]+)`).exec(details)?.[1];
    const [name, node] = [label('task.name'), label('node.id')];
    if (!name)
        return '';
    const slot = name.split('.').at(-1);
    return slot === node ? nodeName(node) : `#${slot}`;
}

/** The requests to a host name, from the proxies of all nodes. */
export const accessLog = host => ({
    name: host,
    scope: 'searched the most recent requests, which the proxies keep in memory',
    read: async ({ since, tail, follow: isFollowed }, signal) =>
        parseRequests(await follow('/orch/routes/logs', { signal, query: { name: host, since, tail, follow: isFollowed } })),
});

async function* parseRequests(response) {
    for await (const entry of lines(response)) {
        const words = entry.Problem ? [`Logs from this node are unavailable: ${entry.Problem}`]
            : [entry.Status, entry.Method, entry.Path, `${((entry.Duration ?? 0) / 1e6).toFixed(1)} ms`, entry.Client, entry.Error];
        yield {
            at: sortableTime(entry.Time), source: entry.Node ?? '', text: words.filter(Boolean).join('  '), isError: entry.Status >= 500,
        };
    }
}
