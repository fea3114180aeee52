// The runs of a job that has a schedule, or was run on request.

const states = {
    queued: ['Queued', 'waits'], running: ['Running', 'starts'], succeeded: ['Succeeded', 'runs'], failed: ['Failed', 'fails'],
    timed_out: ['Timed out', 'fails'], replaced: ['Replaced', 'ended'], skipped: ['Skipped', 'ended'], missed: ['Missed', 'fails'],
};

/** Oldest first. */
export const runsOf = service => service.ScheduleStatus?.Runs ?? [];

/** { word, tone } */
export function runState(run) {
    const [word, tone] = states[run.State] ?? [run.State, 'ended'];
    return { word: run.IsCancelled ? 'Cancelled' : word, tone };
}

export const isOpen = run => ['queued', 'running'].includes(run.State);

/** The newest run that has succeeded, failed, timed out or was missed. */
export const lastResult = service => runsOf(service).findLast(run => ['runs', 'fails'].includes(runState(run).tone));

/** { Cron, Zone } from the job's own setting or from its labels; null without a schedule. */
export function scheduleOf({ Spec: spec }) {
    const cron = spec.Labels?.['orch.schedule'] ?? spec.Labels?.['orch.schedule.cron'];
    return spec.Orch?.Schedule ?? (cron ? { Cron: cron, Zone: spec.Labels['orch.schedule.zone'] } : null);
}

/** The state of such a job between its runs, as { word, tone }; null for any other service. */
export function idleState(service) {
    if (!service.ScheduleStatus || runsOf(service).some(run => run.State === 'running'))
        return null;
    if (service.ScheduleStatus.Problem)
        return { word: 'Schedule stopped', tone: 'waits' };
    if (service.ScheduleStatus.IsPaused)
        return { word: 'Schedule paused', tone: 'ended' };
    const last = lastResult(service);
    if (last && last.State !== 'succeeded')
        return { word: runState(last).word, tone: 'waits' };
    return { word: service.ScheduleStatus.Next ? 'Scheduled' : last ? 'Completed' : 'Stopped', tone: 'ended' };
}
