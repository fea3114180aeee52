// The state of the cluster beyond its watch, and its problems. Every page needs them, for the menu and the title of the tab.
import { get } from './api.js';
import { live } from './live.js';
import { poll } from './poll.js';
import { byHarm, problemsOf } from './problems.js';
import { serviceState } from './states.js';
import { isBusy } from './volumes.js';

const ofManager = (load, every) => poll(load, { every, isWanted: () => live.isKnown });

/** A page shows the progress of a move, a restore or a backup. */
let isVolumeBusy = false;

async function readVolumes() {
    const rows = await get('/orch/volumes');
    isVolumeBusy = location.pathname.startsWith('/volumes') && rows.some(isBusy);
    return rows;
}

/** Each is { value, error }, as poll() describes it. */
export const status = {
    info: poll(() => get('/info'), { every: 10_000 }),
    health: ofManager(() => get('/orch/health'), 10_000),
    routes: ofManager(() => get('/orch/routes'), 5_000),
    volumes: ofManager(readVolumes, () => isVolumeBusy ? 1_000 : 5_000),

    /** Unlike the watch, this call works without a leader, and says whether the list is incomplete. */
    problems: poll(() => get('/orch/problems', { query: { all: 1 } }), { every: 10_000, isWanted: () => live.state !== 'connecting' }),
};

/** The problem of a manager that has no leader. Its watch is then refused, or out of date. */
export const noLeader = () => status.problems.error ? undefined : status.problems.value?.Problems?.find(one => one.Code === 'NoLeader');

/** With notices and silenced problems, the most harmful first. */
export const problems = () => noLeader() ? byHarm(status.problems.value.Problems) : live.problems ?? [];

/** The reason why problems() may lack some; '' if it is complete. */
export const problemsGap = () => status.problems.error || (status.problems.value?.Incomplete ?? '');

/** The problems of the shared folders that are away, by the ids of their services. Their tasks run on, and report nothing. */
export function lostFolders() {
    const lost = problemsOf(problems(), 'volume').filter(problem => problem.Arguments?.clients);
    const usersOf = problem => status.volumes.value?.find(row => row.Volume.Name === problem.Subject)?.Volume.Share?.Services ?? [];
    return new Map(lost.flatMap(problem => usersOf(problem).map(id => [id, problem])));
}

/** Returns a function from a service to its { word, tone }. */
export function serviceStates() {
    const present = problemsOf(problems(), 'service').filter(one => one.Severity !== 'notice' && !one.IsPast)
        .sort((a, b) => (b.Severity === 'critical') - (a.Severity === 'critical'));
    const byService = Map.groupBy(present, one => one.SubjectID);
    const folders = lostFolders();
    return service => serviceState(service, folders.get(service.ID) ?? byService.get(service.ID)?.[0]);
}
