// The checkbox that stands for the flag --force in a dialog.
import { Refusal } from '../lib/api.js';
import { h } from '../lib/view.js';

const isAboutFlag = problem => problem.Where === 'force';

/** Whether the daemon has refused a call that it would accept with `force`. */
export const needsForce = failure => Boolean(failure.problems?.some(isAboutFlag));

/**
 * Returns { field, explain }. `field()` draws the checkbox, whose value is named `force`; unless it `isShown`, only after a refusal has
 * asked for it. `explain(failure)` throws the failure again, and names the checkbox where the daemon has named the flag.
 */
export function override(label, { isShown = false } = {}) {
    return {
        field: () => isShown && h('label.option', { key: 'force' }, h('input', { type: 'checkbox', name: 'force' }), label),
        explain(failure) {
            if (!needsForce(failure))
                throw failure;
            isShown = true;
            const reasons = failure.problems.filter(problem => !isAboutFlag(problem));
            throw new Refusal(failure.status, `This was refused. To continue anyway, select “${label}”.`, reasons);
        },
    };
}
