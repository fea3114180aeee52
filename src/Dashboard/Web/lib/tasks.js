// The slots and names of the live cluster's tasks.
import { live } from './live.js';
import { findSlots, slotNumber } from './slots.js';
import { compareNames, short } from './words.js';

const known = new WeakMap(); // by the list of tasks, which is a new one after each change

const isNodeDown = id => live.nodes.get(id)?.Status.State === 'down';

let indexed = { problems: null, byTask: new Map() };

function problemOf(taskId) {
    if (indexed.problems !== live.problems) {
        const failures = (live.problems ?? []).filter(problem => problem.Severity !== 'notice');
        indexed = { problems: live.problems, byTask: new Map(failures.flatMap(problem => (problem.Tasks ?? []).map(id => [id, problem]))) };
    }
    return indexed.byTask.get(taskId);
}

/** The slots of a service, as findSlots() describes them. */
export function slotsOf(service) {
    const tasks = live.tasksOf(service.ID);
    const inputs = [service, live.problems, live.nodeChanges];
    if (!known.get(tasks)?.inputs.every((one, i) => one === inputs[i]))
        known.set(tasks, { inputs, slots: findSlots(tasks, { service, problemOf, isNodeDown }) });
    return known.get(tasks).slots;
}

export const sortedServices = () => [...live.services.values()].sort((a, b) => compareNames(a.Spec.Name, b.Spec.Name));

export const sortedNodes = () => [...live.nodes.values()].sort((a, b) => compareNames(nodeName(a.ID), nodeName(b.ID)));

/** The slots of all services by the id of their node. Those without a node are under ''. */
export const slotsByNode = () => Map.groupBy(sortedServices().flatMap(slotsOf), slot => slot.task.NodeID ?? '');

export const findService = name => live.services.get(name) ?? [...live.services.values()].find(service => service.Spec.Name === name);

/** The looks of slots in words, for people who see no colours. */
export const lookWords = { runs: 'running', starts: 'starting', waits: 'waiting', fails: 'failing', stops: 'stopping', ended: 'completed' };

/** web.3, or agent on node-2. */
export function taskName(task) {
    const service = live.services.get(task.ServiceID);
    const name = service?.Spec.Name ?? task.ServiceName ?? 'a removed service';
    return slotNumber(task, service) ? `${name}.${slotNumber(task, service)}` : `${name} on ${nodeName(task.NodeID)}`;
}

/** The managers' messages name tasks by their ids. */
export const withTaskNames = text => text.replace(/\b[a-z0-9]{25}\b/g, id => live.tasks.has(id) ? taskName(live.tasks.get(id)) : short(id));

export function nodeName(id) {
    const node = live.nodes.get(id);
    return node?.Description?.Hostname || node?.Spec.Name || (id ? short(id) : 'no node');
}
