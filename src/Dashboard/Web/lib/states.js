// The state of a service or a stack in one word.
import { idleState } from './runs.js';

export const isJob = service => Boolean(service.Spec.Mode?.ReplicatedJob ?? service.Spec.Mode?.GlobalJob);

/** [running, wanted]: the tasks of these services that run, and those that should. Completed tasks count as neither. */
export function replicasOf(services) {
    const sum = [0, 0];
    for (const { ServiceStatus: status } of services) {
        const { RunningTasks: running = 0, DesiredTasks: desired = 0, CompletedTasks: completed = 0 } = status ?? {};
        sum[0] += running;
        sum[1] += Math.max(completed > 0 ? running : 0, desired - completed);
    }
    return sum;
}

/** { word, tone }. The tone is a class of tags. `problem` is the worst one that the service has now. */
export function serviceState(service, problem) {
    const [running, wanted] = replicasOf([service]);
    const update = service.UpdateStatus?.State;
    const idle = idleState(service);
    if (idle)
        return idle;
    if (problem) {
        // The count changes with each attempt of a crash loop, and its problem does not.
        const { down, restarting } = problem.Arguments ?? {};
        const isDown = down || (running === 0 && !restarting);
        const [word, tone] = problem.Severity === 'critical' ? [isDown ? 'Down' : 'Failing', 'fails']
            : [problem.Code === 'UpdateFailed' ? 'Update stopped' : isJob(service) || running === 0 ? 'Failing' : 'Degraded', 'waits'];
        return { word, tone: problem.SilencedUntil ? 'ended' : tone };
    }
    if (update === 'updating' || update === 'rollback_started')
        return { word: update === 'updating' ? 'Updating' : 'Rolling back', tone: 'starts' };
    if (running < wanted)
        return { word: 'Starting', tone: 'starts' };
    if (wanted === 0 && running === 0 && service.AutoscaleStatus)
        return { word: 'Idle', tone: 'ended' };
    if (wanted === 0 && running === 0)
        return { word: service.ServiceStatus?.CompletedTasks > 0 ? 'Completed' : 'Stopped', tone: 'ended' };
    return { word: isJob(service) ? 'Running' : 'Healthy', tone: 'runs' };
}

const tones = ['fails', 'waits', 'starts', 'runs', 'ended'];

/** Lower is worse. */
export const rankOf = state => tones.indexOf(state.tone);

/** The state of a stack is that of its worst service. It is down only if nothing else of it runs. */
export function stackState(states) {
    const worst = states.reduce((a, b) => rankOf(b) < rankOf(a) ? b : a);
    return worst.word === 'Down' && states.some(state => !['fails', 'ended'].includes(state.tone)) ? { ...worst, word: 'Failing' } : worst;
}
