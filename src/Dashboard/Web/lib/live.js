// The cluster as it is now. One answer of the manager (GET /orch/watch) brings everything once, and then only what changes.
import { follow as begin, lines } from './api.js';
import { byHarm } from './problems.js';

const shortestPause = 500;
const longestPause = 15_000;

/** Between two pictures of a cluster that changes: milliseconds, and how many times as long as the last picture took. */
const shortestRest = 50;
const restAfter = 5;

const listeners = new Set();
let isAsked = false;
let isResting = false;
let restUntil = 0;

/** Objects by id. A changed object is a new object, so `===` tells whether something changed. */
export const live = {
    nodes: new Map(),
    services: new Map(),
    tasks: new Map(),

    /** The manager's problems, the most harmful first: a new list after each change. Null before the first response. */
    problems: null,

    /** Grows with every change of a node. */
    nodeChanges: 0,

    /** 'connecting', 'live', or 'away'. */
    state: 'connecting',
    /** Whether the cluster has been seen at all. */
    isKnown: false,
    /** Why there is no connection, as a sentence. */
    problem: '',
    /** When the next attempt begins, in milliseconds since 1970. */
    retryAt: 0,

    /** The tasks of a service, and those on a node. The list is the same object until one of them changes. */
    tasksOf: id => byService.get(id),
    tasksOn: id => byNode.get(id),
};

/** Tasks by another object's id. */
class Groups {
    #member;
    #groups = new Map();
    #lists = new Map();

    constructor(member) {
        this.#member = member;
    }

    get(id) {
        let list = this.#lists.get(id);
        if (!list)
            this.#lists.set(id, list = [...this.#groups.get(id)?.values() ?? []]);
        return list;
    }

    put(task, before) {
        const id = task[this.#member] ?? '';
        if (before && (before[this.#member] ?? '') !== id)
            this.remove(before);
        if (!this.#groups.has(id))
            this.#groups.set(id, new Map());
        this.#groups.get(id).set(task.ID, task);
        this.#lists.delete(id);
    }

    remove(task) {
        const id = task[this.#member] ?? '';
        const group = this.#groups.get(id);
        group?.delete(task.ID);
        if (group?.size === 0)
            this.#groups.delete(id);
        this.#lists.delete(id);
    }

    clear() {
        this.#groups.clear();
        this.#lists.clear();
    }
}

const byService = new Groups('ServiceID');
const byNode = new Groups('NodeID');

/** Calls back before the next picture after a change, at most once a picture. Ends with the signal. */
export function onChange(listener, signal) {
    listeners.add(listener);
    signal?.addEventListener('abort', () => listeners.delete(listener), { once: true });
}

/** Has all listeners called before the next picture, for pages whose own state changed. */
export function changed() {
    if (isAsked)
        return;
    isAsked = true;
    requestAnimationFrame(() => {
        isAsked = false;
        const began = performance.now();
        for (const listener of [...listeners])
            listener();
        restUntil = performance.now() + restAfter * (performance.now() - began);
    });
}

/** The same for changes of the cluster. When many come, drawing takes a fraction of the time, and typing and scrolling stay smooth. */
function arrived() {
    if (isResting)
        return;
    isResting = true;
    setTimeout(() => {
        isResting = false;
        changed();
    }, Math.max(shortestRest, restUntil - performance.now()));
}

/** Follows the cluster as long as the page is open. */
export async function follow() {
    let pause = shortestPause;
    for (;;) {
        const before = live.state;
        try {
            const all = '{}';
            const answer = await begin('/orch/watch', { query: { services: all, tasks: all, nodes: all, brief: 1, problems: 1 } });
            live.status = undefined;
            let isFirst = true;
            for await (const news of lines(answer)) {
                if (isFirst) {
                    live.problems = null;
                    for (const kind of [live.nodes, live.services, live.tasks, byService, byNode])
                        kind.clear();
                }
                isFirst = false;
                apply(news);
                const isNew = live.state !== 'live';
                live.state = 'live';
                live.isKnown = true;
                pause = shortestPause;
                isNew ? changed() : arrived();
            }
            live.problem = 'The manager closed the connection.';
        } catch (failure) {
            live.problem = failure.status === undefined ? 'The connection to the manager was lost.' : failure.message;
            live.status = failure.status;
        }
        live.state = 'away';
        live.retryAt = Date.now() + pause;
        // A manager that restarts or hands over is back at once, mostly: only a longer absence is worth a sentence.
        if (before === 'away' || pause > shortestPause || live.status)
            changed();
        await new Promise(resolve => setTimeout(resolve, pause));
        pause = Math.min(pause * 2, longestPause);
    }
}

function apply(news) {
    if (news.Problems)
        live.problems = byHarm(news.Problems);
    live.nodeChanges += news.Nodes?.length ?? 0;
    for (const node of news.Nodes ?? [])
        live.nodes.set(node.ID, node);
    for (const service of news.Services ?? [])
        live.services.set(service.ID, service);
    for (const task of news.Tasks ?? []) {
        for (const groups of [byService, byNode])
            groups.put(task, live.tasks.get(task.ID));
        live.tasks.set(task.ID, task);
    }
    for (const id of news.Gone ?? []) {
        const task = live.tasks.get(id);
        if (task)
            for (const groups of [byService, byNode])
                groups.remove(task);
        for (const kind of [live.nodes, live.services, live.tasks])
            kind.delete(id);
    }
}
