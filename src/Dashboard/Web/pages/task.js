// A task of a service: its state, and what is inside its container.
import { get, post } from '../lib/api.js';
import { live } from '../lib/live.js';
import { session } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { hasEnded, hasFailed, nodeName, taskName } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { image, short, time } from '../lib/words.js';
import { ask } from '../parts/dialog.js';
import { inside } from '../parts/container.js';
import { waiting } from '../parts/waiting.js';

export const title = view => {
    const task = live.tasks.get(view.params.id);
    return task ? taskName(task) : 'Task';
};

export async function open(view) {
    const { id } = view.params;
    let spec = {}; // the watch leaves it out
    get(`/tasks/${id}`, { signal: view.signal }).then(whole => {
        spec = whole.Spec;
        view.refresh();
    }, () => null); // the page then tells that the task is gone
    const parts = inside(view, id, `/tasks/${id}/logs`);
    view.show(() => {
        const task = live.tasks.get(id);
        if (!task)
            return waiting() ?? [h('h1', 'This task is gone'), h('p', 'Its service was removed, or newer tasks have taken its place in the history. ', h('a', { href: '/' }, 'Show the cluster'))];
        const { Status: status } = task;
        const isRunning = status.State === 'running';
        const next = [...live.tasksOf(task.ServiceID)].filter(other => other.Slot === task.Slot && other.CreatedAt > task.CreatedAt && (task.Slot || other.NodeID === task.NodeID))
            .sort((a, b) => a.CreatedAt < b.CreatedAt ? 1 : -1)[0];
        return [
            h('header.head',
                h('div', h('h1', taskName(task)),
                    h('p',
                        h('span.tag', { class: hasFailed(task) ? 'fails' : isRunning ? 'runs' : hasEnded(task) ? '' : 'starts' }, status.State), ' ',
                        time(status.Timestamp), task.NodeID && [' on ', h('a', { href: `/nodes/${task.NodeID}` }, nodeName(task.NodeID))],
                        ' · ', h('a', { href: `/services/${encodeURIComponent(task.ServiceName || task.ServiceID)}` }, 'its service'),
                        ' · ', image(spec.ContainerSpec?.Image))),
                isRunning && !session.readOnly && h('div.actions', h('button', { onclick: () => replace(task) }, 'Replace'))),
            status.Err && h('p.problem', status.Err),
            next && h('p.away', 'A newer task has taken its place: ', h('a', { href: `/tasks/${next.ID}` }, `${taskName(next)}, which is ${next.Status.State}`)),
            status.ContainerStatus?.ContainerID ? parts({ isRunning }) : h('p.empty', 'It has no container yet.'),
        ];
    });
}

const replace = task => ask({
    title: `Replace ${taskName(task)}?`, text: 'Its program is killed, and the service starts another task for it.', action: 'Replace',
    same: `orch kill ${quote(short(task.ID))}`, done: `${taskName(task)} was stopped`,
    run: () => post(`/containers/${task.ID}/kill`),
});
