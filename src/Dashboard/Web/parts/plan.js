// The preview of a deploy: what it changes, what it takes away, and what it finds under the stack's name.
import { forForm } from '../lib/flags.js';
import { stackOf, stacks } from '../lib/stacks.js';
import { status } from '../lib/status.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { changeList, lossList } from './difference.js';

const unsetKey = /^VariableUnset\/(\w+)$/;

/** The variables without which the deploy does not go on. The form has fields for them, so they are not among the plan's questions. */
export const missingOf = dryRun => (dryRun.Questions ?? []).map(question => unsetKey.exec(question.Key)?.[1]).filter(Boolean);

export const planOf = dryRun => ({ ...dryRun.Plan, Questions: dryRun.Questions?.filter(question => !unsetKey.test(question.Key)) });

export const changesOf = dryRun => dryRun.Plan?.Changes ?? [];

export const warningsOf = reply => (reply?.Warnings ?? []).map(forForm);

/** The warnings must be in sight with the button that deploys. The element gets its position after this call. */
const reveal = element => void queueMicrotask(() => element.scrollIntoView({ block: 'nearest' }));

/** A removed stack leaves its volumes and its variables to the next stack of its name. */
function inheritance(name, stored) {
    const volumes = (status.volumes.value ?? []).map(row => row.Volume).filter(volume => stackOf(volume.Options?.Labels) === name);
    const left = [
        volumes.length > 0 && `the data in ${volumes.map(volume => volume.Name).join(', ')}`,
        stored.length > 0 && `the stored value of ${stored.join(', ')}`,
    ].filter(Boolean);
    return left.length > 0 && h('p.away', `The name ${name} was used before, so this deploy gets ${left.join(' and ')}.`);
}

/** `stored` are the stored variables that the files read, and `more` follows the plan. */
export function planView({ name, dryRun, stored }, ...more) {
    const [changes, missing, services] = [changesOf(dryRun), missingOf(dryRun), stacks().get(name)];
    const section = (...content) => h('section.preview', { key: 'preview', 'aria-live': 'polite', met: reveal }, content);
    if (missing.length > 0) {
        return section(h('h2', 'The deploy waits for a value'),
            missing.map(variable => h('p.away', `Enter a value for ${variable}, or choose to leave it empty. Then preview again.`)));
    }

    // The plan's losses are among its warnings too.
    const losses = (dryRun.Plan?.Losses ?? []).map(loss => loss.Message);
    return section(h('h2', changes.length === 0 ? 'No changes' : count(changes.length, 'change')),
        warningsOf(dryRun).filter(text => !losses.some(loss => text.endsWith(loss))).map(text => h('p.away', text)),
        lossList(planOf(dryRun)),
        !services && inheritance(name, stored),
        changeList(changes),
        dryRun.Plan?.Mounts?.map(line => h('p.note', `${line}.`)),
        more);
}
