// The state of the cluster beyond its watch, and its problems. Every page needs them, for the menu and the title of the tab.
import { get } from './api.js';
import { diagnose } from './diagnosis.js';
import { live } from './live.js';
import { poll } from './poll.js';
import { serviceState } from './states.js';
import { troublesError, troublesNow } from './troubles.js';

const ofManager = (load, every) => poll(load, { every, isWanted: () => live.isKnown });

/** The status 503 arrives without its report. It comes from a worker, or from a manager that cannot serve; /info says which. */
async function readHealth() {
    try {
        return await get('/orch/health');
    } catch (failure) {
        const swarm = failure.status === 503 && (await get('/info')).Swarm;
        if (!swarm?.ControlAvailable)
            throw failure;
        const managers = swarm.RemoteManagers ?? [];
        const reachable = managers.filter(manager => manager.Seen?.State !== 'unreachable').length;
        const problem = reachable > managers.length / 2 ? 'this manager knows no leader, or cannot write its journal'
            : `only ${reachable} of ${managers.length} managers can be reached, which is not a majority`;
        return { Problem: problem, Peers: managers };
    }
}

/** Each is { value, error }, as poll() describes it. */
export const status = {
    info: poll(() => get('/info'), { every: 60_000 }),
    health: poll(readHealth, { every: 10_000, isWanted: () => live.state !== 'connecting' }),
    routes: ofManager(() => get('/orch/routes'), 5_000),
    volumes: ofManager(() => get('/orch/volumes'), 5_000),
};

export const problems = () => diagnose({
    troubles: troublesNow() ?? [], services: live.services, nodes: live.nodes, routes: status.routes.value ?? [],
    health: status.health.value, now: Date.now(),
});

export const withoutNotices = all => all.filter(problem => problem.severity !== 'notice');

/** Whether problems() is complete and current. Only then does an empty list mean that all is well. */
export const isDiagnosed = () => live.state === 'live' && troublesNow() !== null && !troublesError()
    && [status.health, status.routes].every(one => one.value !== undefined && !one.error);

/** Returns a function from a service to its { word, tone }. */
export function serviceStates(all = problems()) {
    const byId = new Map(all.map(problem => [problem.id, problem]));
    return service => serviceState(service, byId.get(`service ${service.ID}`));
}
