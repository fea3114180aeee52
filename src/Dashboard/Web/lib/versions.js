// The histories of services and stacks. The manager describes each version by its difference from the one before.
import { shortDigest } from './changes.js';
import { memory } from './words.js';

/** The beginnings of the manager's names of settings, and the keys of a stack file for them. */
const keys = [
    ['Env', 'environment'], ['Args', 'command'], ['Command', 'entrypoint'], ['Mounts', 'volumes'], ['ContainerLabels', 'labels'],
    ['Labels', 'deploy.labels'], ['Resources.Limits.MemoryBytes', 'memory limit'], ['Resources.Limits.NanoCPUs', 'CPU limit'],
    ['Resources.Reservations.MemoryBytes', 'memory reservation'], ['Resources.Reservations.NanoCPUs', 'CPU reservation'],
    ['UpdateConfig', 'update_config'], ['RollbackConfig', 'rollback_config'], ['RestartPolicy', 'restart_policy'],
    ['ForceUpdate', 'restarts'],
];

function keyOf(name) {
    const [start, key] = keys.find(([one]) => name === one || name.startsWith(`${one}.`)) ?? [name[0], name[0].toLowerCase()];
    return key + name.slice(start.length);
}

const valueOf = (name, text) => !text ? undefined
    : name.endsWith('MemoryBytes') ? memory(Number(text))
    : name.endsWith('NanoCPUs') ? String(text / 1e9)
    : name === 'Image' ? shortDigest(text) : text;

/** A history's setting as { field, before, after, action }. Variables, secrets and configs have only the action. */
export const describeSetting = ({ Name: name, Action: action, Before: before, After: after }) =>
    ({ field: keyOf(name), before: valueOf(name, before), after: valueOf(name, after), action });

/** The action that undoes a run of actions; null if the object neither existed before them nor exists now. */
function inverse(first, last) {
    const [existed, exists] = [first !== 'created', last !== 'removed'];
    return existed && exists ? 'updated' : existed ? 'created' : exists ? 'removed' : null;
}

function spans(items, keyOfItem) {
    const found = new Map();
    for (const item of items)
        found.set(keyOfItem(item), [...found.get(keyOfItem(item)) ?? [], item]);
    return [...found.values()].map(all => ({ all, first: all[0], last: all.at(-1), action: inverse(all[0].Action, all.at(-1).Action) }))
        .filter(({ action }) => action !== null);
}

/** The changes that a rollback to a version makes, in the form of a version's `Changes`: those of all later versions, undone. */
export function rollbackChanges(history, number) {
    const later = history.filter(version => version.Number > number).flatMap(version => version.Changes ?? []);
    return spans(later, change => `${change.Kind} ${change.Name}`).map(({ all, first, action }) => ({
        Kind: first.Kind, Name: first.Name, Action: action, Settings: action === 'updated' ? undoneSettings(all) : [],
        isReplaced: all.some(change => change.Action !== 'updated'),
    })).filter(change => change.Action !== 'updated' || change.Kind !== 'service' || change.isReplaced || change.Settings.length > 0);
}

const undoneSettings = changes => spans(changes.filter(one => one.Action === 'updated').flatMap(one => one.Settings ?? []), one => one.Name)
    .map(({ first, last, action }) => ({ Name: first.Name, Action: action, Before: last.After, After: first.Before }))
    .filter(({ Before: before, After: after }) => before === undefined || before !== after);

/** Whether the version after this one was a rollback, so that this one probably failed. */
export const wasRolledBack = (history, number) => /rollback$/.test(history.find(version => version.Number > number)?.Cause ?? '');
