// The state of the cluster beyond its watch, and its problems. Every page needs them, for the menu and the title of the tab.
import { get } from './api.js';
import { live } from './live.js';
import { poll } from './poll.js';
import { byHarm, problemsOf } from './problems.js';
import { serviceState } from './states.js';

const ofManager = (load, every) => poll(load, { every, isWanted: () => live.isKnown });

/** Each is { value, error }, as poll() describes it. */
export const status = {
    info: poll(() => get('/info'), { every: () => live.isKnown ? 60_000 : 10_000 }),
    health: ofManager(() => get('/orch/health'), 10_000),
    routes: ofManager(() => get('/orch/routes'), 5_000),
    volumes: ofManager(() => get('/orch/volumes'), 5_000),

    /** Unlike the watch, this call works without a leader, and says whether the list is incomplete. */
    problems: poll(() => get('/orch/problems', { query: { all: 1 } }), { every: 10_000, isWanted: () => live.state !== 'connecting' }),
};

/** The problem of a manager that has no leader. Its watch is then refused, or out of date. */
export const noLeader = () => status.problems.error ? undefined : status.problems.value?.Problems?.find(one => one.Code === 'NoLeader');

/** With notices and silenced problems, the most harmful first. */
export const problems = () => noLeader() ? byHarm(status.problems.value.Problems) : live.problems ?? [];

/** The reason why problems() may lack some; '' if it is complete. */
export const problemsGap = () => status.problems.error || (status.problems.value?.Incomplete ?? '');

/** Returns a function from a service to its { word, tone }. */
export function serviceStates() {
    const present = problemsOf(problems(), 'service').filter(one => one.Severity !== 'notice' && !one.IsPast)
        .sort((a, b) => (b.Severity === 'critical') - (a.Severity === 'critical'));
    const byService = Map.groupBy(present, one => one.SubjectID);
    return service => serviceState(service, byService.get(service.ID)?.[0]);
}
