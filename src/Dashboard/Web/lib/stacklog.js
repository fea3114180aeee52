// The output of all services of a stack as one source for parts/log.js.
import { outputLog } from './logsources.js';
import { shortName } from './stacks.js';

export const stackLog = (stack, services) => ({
    name: stack,
    searches: true,
    scope: '',
    key: services.map(service => service.ID).join(),
    read: async (query, signal) => merged(services.map(service => ends => linesOf(stack, service, query, ends)), query.follow, signal),
});

/** The failure of one service's log becomes a notice, so that the other logs are still shown. */
async function* linesOf(stack, { ID: id, Spec: { Name: name } }, query, signal) {
    try {
        for await (const line of await outputLog(`/services/${id}/logs`, name, { hasTasks: true }).read(query, signal))
            yield line.notice || line.scope ? line : { ...line, source: `${shortName(name, stack)} ${line.source}` };
    } catch (failure) {
        if (!signal.aborted)
            yield { notice: `lines from ${name} may be missing: ${failure.message}` };
    }
}

/** Yields the lines as they arrive. A followed log ends with its first source, so that the reader connects to all of them again. */
async function* merged(sources, isFollowed, signal) {
    const leaving = new AbortController();
    const arrived = [];
    let [open, wake] = [sources.length, () => {}];
    for (const source of sources) {
        (async () => {
            for await (const line of source(AbortSignal.any([signal, leaving.signal]))) {
                arrived.push(line);
                wake();
            }
            open = isFollowed ? 0 : open - 1;
            wake();
        })();
    }
    try {
        while (open > 0 || arrived.length > 0) {
            if (arrived.length === 0)
                await new Promise(resolve => wake = resolve);
            yield* arrived.splice(0);
        }
        signal.throwIfAborted();
    } finally {
        leaving.abort();
    }
}
