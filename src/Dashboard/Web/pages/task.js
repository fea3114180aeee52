// A task of a service: its state, and what is inside its container.
import { get, post } from '../lib/api.js';
import { live } from '../lib/live.js';
import { outputLog } from '../lib/logsources.js';
import { servicePath, taskPath } from '../lib/paths.js';
import { poll } from '../lib/poll.js';
import { mayAdminister, mayChange } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { hasEnded, hasFailed, isRunning } from '../lib/slots.js';
import { slotsOf, taskName } from '../lib/tasks.js';
import { followUsage } from '../lib/usage.js';
import { h } from '../lib/view.js';
import { capitalized, image, short } from '../lib/words.js';
import { inside } from '../parts/container.js';
import { ask } from '../parts/dialog.js';
import { button, dotted, head, nodeLink } from '../parts/layout.js';
import { time } from '../parts/time.js';
import { serviceCharts } from '../parts/usage.js';
import { waiting } from '../parts/waiting.js';

export const title = view => live.tasks.has(view.params.id) ? taskName(live.tasks.get(view.params.id)) : 'Task';

export function open(view) {
    const { params: { id }, signal } = view;
    let spec; // the watch leaves it out, and it never changes
    const readSpec = async () => spec = (await get(`/tasks/${id}`, { signal })).Spec;
    poll(readSpec, { every: 5_000, signal, isWanted: () => !spec && live.tasks.has(id) });
    const usage = followUsage(view, id);
    const parts = inside(view, id, outputLog(`/tasks/${id}/logs`, short(id)));
    view.show(() => {
        const task = live.tasks.get(id);
        if (!task)
            return waiting() ?? head({
                title: 'This task no longer exists', about: 'The task’s service was removed, or the task is no longer in its task history.',
            });
        const [{ Status: status }, service] = [task, live.services.get(task.ServiceID)];
        const current = service && slotsOf(service).map(slot => slot.task)
            .filter(other => task.Slot ? other.Slot === task.Slot : other.NodeID === task.NodeID);
        const next = !current?.includes(task) && current?.[0];
        const history = serviceCharts(usage, task.ServiceID, spec?.Resources?.Limits, 1);
        return [
            head({
                parents: [['Services', '/services'], ...service ? [[service.Spec.Name, servicePath(service.Spec.Name)]] : []],
                title: taskName(task),
                state: {
                    word: capitalized(status.State),
                    tone: hasFailed(task) ? 'fails' : isRunning(task) ? 'runs' : hasEnded(task) ? 'ended' : 'starts',
                },
                about: dotted(time(status.Timestamp), task.NodeID && ['on ', nodeLink(task.NodeID)], image(spec?.ContainerSpec?.Image)),
                actions: [isRunning(task) && mayAdminister() && button('Replace', () => replace(task))],
            }),
            status.Err && h('p.problem', status.Err),
            task.Relief?.Reason && h('p.note', capitalized(task.Relief.Reason)),
            task.PreemptedBy && h('p.note', `The task before this one was preempted by ${task.PreemptedBy}`),
            next && h('p.away', 'Replaced by ',
                h('a', { href: taskPath(next.ID) }, `${taskName(next)}, which is ${next.Status.State}`)),
            status.ContainerStatus?.ContainerID
                ? parts({ isRunning: isRunning(task), mayEnter: mayChange(service), history })
                : h('p.empty', 'This task has no container yet.'),
        ];
    });
}

const replace = task => ask({
    title: `Replace ${taskName(task)}?`, text: 'The container is killed, and the service starts a new task.', action: 'Replace',
    same: `orch kill ${quote(short(task.ID))}`, done: `${taskName(task)} was stopped`,
    run: () => post(`/containers/${task.ID}/kill`),
});
