// Chooses the tasks that stand for a service's slots. The other tasks are history.

const endStates = new Set(['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned']);

export const hasEnded = task => endStates.has(task.Status.State);
export const hasFailed = task => ['failed', 'rejected'].includes(task.Status.State);
export const isRunning = task => task.Status.State === 'running';

const isWanted = task => !hasEnded(task) && !['shutdown', 'remove'].includes(task.DesiredState);

/** The number of a task in its service, from 1; 0 for a task of a global service. The API numbers those of jobs from 0. */
export const slotNumber = (task, service) => (task.Slot ?? 0) + (service?.Spec.Mode?.ReplicatedJob ? 1 : 0);

const isNewer = (a, b) => (Date.parse(a.CreatedAt) - Date.parse(b.CreatedAt) || a.Version.Index - b.Version.Index) > 0;

/**
 * The slots of one service, as { task, number, look, reason }. A slot is shown by the tasks that are meant to run, which need not be its
 * newest: a replacement is stopped again if the node returns. There are two while a new task starts before the old one stops.
 *
 *   look    'runs', 'starts', 'waits', 'fails', 'stops' or 'ended', which is also the class of its tile
 *   reason  why it does not run as it should, in the manager's or the node's words
 */
export function findSlots(tasks, { service, problemOf, isNodeDown }) {
    const run = service?.JobStatus?.JobIteration?.Index;
    const bySlot = new Map();
    for (const task of tasks) {
        const slot = slotNumber(task, service) || task.NodeID;
        if (run === undefined || task.JobIteration?.Index === run)
            bySlot.has(slot) ? bySlot.get(slot).push(task) : bySlot.set(slot, [task]);
    }
    return [...bySlot.values()].flatMap(all => currentTasks(all, isNodeDown)).map(task => {
        const isLost = !hasEnded(task) && isNodeDown(task.NodeID);
        const cause = isLost ? 'its node is down' : problemOf(task.ID)?.Message;
        return { task, number: slotNumber(task, service), look: lookOf(task, cause), reason: cause ?? task.Status.Err ?? '' };
    }).sort((a, b) => a.number - b.number);
}

function currentTasks(tasks, isNodeDown) {
    const wanted = tasks.filter(isWanted);
    if (wanted.length > 0)
        return wanted;
    const newest = tasks.reduce((a, b) => isNewer(b, a) ? b : a);
    const isShown = hasEnded(newest) ? hasFailed(newest) || newest.Status.State === 'complete' : !isNodeDown(newest.NodeID);
    return isShown ? [newest] : [];
}

function lookOf(task, cause) {
    const { State: state, Err: error } = task.Status;
    if (state === 'new' || state === 'pending')
        return 'waits';
    if (hasFailed(task) || cause || (error && state === 'preparing')) // a node that cannot get the image stays in "preparing"
        return 'fails';
    return state === 'complete' ? 'ended' : !isWanted(task) ? 'stops' : state === 'running' ? 'runs' : 'starts';
}
