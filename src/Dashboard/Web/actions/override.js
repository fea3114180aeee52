// The checkbox that stands for the flag --force in a dialog.
import { needsForce, withoutForce } from '../lib/consent.js';
import { h } from '../lib/view.js';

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
            throw withoutForce(failure, `This was refused. To continue anyway, select “${label}”.`);
        },
    };
}
