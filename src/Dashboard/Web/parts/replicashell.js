// A terminal in one of a service's replicas.
import { live } from '../lib/live.js';
import { go } from '../lib/navigation.js';
import { servicePath } from '../lib/paths.js';
import { isRunning } from '../lib/slots.js';
import { nodeName, slotsOf, taskName } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { terminal } from './terminal.js';

const isSameSlot = (a, b) => a.Slot ? a.Slot === b.Slot : a.NodeID === b.NodeID;

/**
 * Returns a function that draws it for a service. The screen stays when its task ends, so that the user can read it. The next shell opens
 * in the task that has taken the slot.
 */
export function replicaShell(view) {
    let shown = null;
    return service => {
        const running = slotsOf(service).map(slot => slot.task).filter(isRunning);
        const successorOf = task => running.find(other => other.ID === task?.ID)
            ?? running.find(other => task && isSameSlot(task, other)) ?? running[0];
        const named = view.query.get('task');
        if (!shown || named !== shown.ID)
            shown = successorOf(live.tasks.get(named) ?? shown);
        if (!shown)
            return h('p.empty', 'This service has no running tasks.');
        view.query.set('task', shown.ID);
        const choose = event => go(`${servicePath(service.Spec.Name, 'terminal')}&task=${event.target.value}`);
        const others = running.filter(other => other.ID !== shown.ID);
        return [
            others.length > 0 && h('select.choice', { 'aria-label': 'Replica', onchange: choose }, [shown, ...others].map(one =>
                h('option', { key: one.ID, value: one.ID, selected: one === shown }, `${taskName(one)} on ${nodeName(one.NodeID)}`))),
            terminal(shown.ID, leaveIfEnded),
        ];
    };

    function leaveIfEnded() {
        const task = live.tasks.get(shown.ID);
        if (task && isRunning(task))
            return false;
        view.query.delete('task');
        view.refresh();
        return true;
    }
}
