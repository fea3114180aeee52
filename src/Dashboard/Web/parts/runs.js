// A job's schedule, its last runs, and the log of one of them.
import { outputLog } from '../lib/logsources.js';
import { servicePath } from '../lib/paths.js';
import { isOpen, lastResult, runsOf, runState, scheduleOf } from '../lib/runs.js';
import { h } from '../lib/view.js';
import { span } from '../lib/words.js';
import { facts } from './facts.js';
import { card, errorNote, tag } from './layout.js';
import { log } from './log.js';
import { table } from './table.js';
import { due, time } from './time.js';

const localTime = text => new Date(text).toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' });

const scheduled = ({ ScheduledAt: first, ScheduledUntil: last }) =>
    !first ? 'Manual' : last ? `${localTime(first)} to ${localTime(last)}` : localTime(first);

const length = run => run.StartedAt && run.EndedAt && span((Date.parse(run.EndedAt) - Date.parse(run.StartedAt)) / 1000);

export function runCards(service) {
    const { Next: next, Problem: problem, IsPaused: isPaused } = service.ScheduleStatus;
    const [schedule, last] = [scheduleOf(service), lastResult(service)];
    const logLink = run => h('a', { href: `${servicePath(service.Spec.Name, 'logs')}&run=${run.Number}` }, 'Log');
    return [
        schedule && card('Schedule', null, errorNote(problem && `The schedule is stopped: ${problem}`), facts([
            ['Cron', [h('code', schedule.Cron), ` in ${schedule.Zone ?? 'UTC'}`]],
            ['Next run', isPaused ? 'None: the schedule is paused' : !problem && next && [due(next), ` (${localTime(next)})`]],
            ['Last result', last && [tag(runState(last)), ' ', time(last.EndedAt)]],
        ])),
        card('Runs', null, table('runs', runsOf(service).toReversed(), [
            { name: 'Run', show: run => String(run.Number) },
            { name: 'Scheduled', show: scheduled },
            { name: 'Started', class: 'nowrap', show: run => time(run.StartedAt) },
            { name: 'Duration', class: 'nowrap', show: length },
            { name: 'State', show: run => tag(runState(run)) },
            { name: 'Exit code', show: run => String(run.ExitCode ?? '') },
            { name: 'Reason', show: run => run.Reason },
            { name: 'Log', isPlain: true, show: run => run.StartedAt && logLink(run) },
        ], { key: run => run.Number, label: `Runs of ${service.Spec.Name}`, empty: 'This job has not run yet.' })),
    ];
}

/** `number` is a text from the page's address. */
export function runLog(service, number) {
    const { ID: id, Spec: { Name: name } } = service;
    const run = runsOf(service).find(one => String(one.Number) === number && one.StartedAt);
    const all = h('a', { href: servicePath(name, 'logs') }, 'Show all runs');
    return !run ? h('p.empty', 'No logs are available for this run. ', all) : [
        h('p.soft', { key: 'run' }, `The output of run ${run.Number}. `, all),
        log(outputLog(`/services/${id}/logs`, `${name}-run-${run.Number}`, { hasTasks: true, run: run.Number }), { isOver: !isOpen(run) }),
    ];
}
