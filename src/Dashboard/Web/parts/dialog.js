// Questions before something is changed.
import { sentencesOf } from '../lib/api.js';
import { refreshPolls } from '../lib/poll.js';
import { draw, h } from '../lib/view.js';
import { command } from './command.js';
import { done, refused } from './message.js';

/** A labelled input for ask(). */
export const field = (label, name, value, more = {}) =>
    h('label', label, h('input', { name, defaultValue: value, autocomplete: 'off', spellcheck: 'false', ...more }));

/** The attributes of an input for the name of a variable. */
export const variableName = { pattern: '[A-Za-z_][A-Za-z0-9_]*', title: 'Letters, digits and “_”, not beginning with a digit' };

export const stackNameField = (value, oninput) => field('Stack name', 'stack', value, {
    required: true, pattern: '[A-Za-z0-9][A-Za-z0-9_.\\-]*', oninput,
    title: 'Letters, digits, “.”, “_” and “-”, beginning with a letter or digit',
});

/** The second click would accept the consequences that the first one has only just brought up. */
function ignoreDoubleClick(event) {
    if (event.detail > 1)
        event.preventDefault();
}

/**
 * Asks, and then acts. ask({ title, text, action, same, run }) shows the command `same` that does the same, and calls run(values) when
 * the user confirms. A refusal stays in the dialog, which keeps what was typed.
 *
 *   name     an action that destroys data names it here, and the user types the name
 *   fields   returns what stands below the text; `run`, `same` and `done` get the values of its inputs by their names
 *   note     small print
 *   done     the message after it has worked
 */
export function ask({ title, text, note, action, same, run, name, fields, done: outcome, isWide }) {
    if ([...document.querySelectorAll('dialog[open] h2')].some(heading => heading.textContent === title))
        return; // a double click
    const dialog = document.createElement('dialog');
    dialog.classList.toggle('wide', Boolean(isWide));
    dialog.setAttribute('aria-labelledby', 'question');
    document.querySelector('.dialogs').append(dialog);
    let problem = null;
    let isBusy = false;
    const values = () => Object.fromEntries(new FormData(dialog.querySelector('form')));
    const resolved = given => typeof given !== 'function' ? given : dialog.firstChild && given(values());
    const submit = async event => {
        event.preventDefault();
        if (isBusy)
            return;
        [isBusy, problem] = [true, null];
        show();
        try {
            const [message, equivalent] = [resolved(outcome), resolved(same)];
            await run(values());
            dialog.close();
            done(message, equivalent);
            refreshPolls();
        } catch (failure) {
            [isBusy, problem] = [false, failure];
            show();
        }
    };
    const isConfirmed = () => !name || dialog.querySelector('[name=name]')?.value === name;
    const show = () => draw(dialog, h('form', { method: 'dialog', oninput: update, onsubmit: submit },
        h('h2', { id: 'question' }, title),
        text && h('p', text),
        fields?.(),
        name && field(h('span', 'Type ', h('b', name), ' to confirm'), 'name', ''),
        note && h('p.note', note),
        problem && h('div.problem', { key: 'problem', role: 'alert' }, sentencesOf(problem).map(line => h('p', line)),
            problem.problems?.[0]?.Member === 'Outdated' && h('p', 'Cancel, and begin again to see it.')),
        resolved(same) && h('div.same', { key: 'same' }, h('p.note', 'Equivalent command'), command(resolved(same))),
        h('div.buttons', { key: 'buttons' },
            h('button', { type: 'button', onclick: () => dialog.close() }, 'Cancel'),
            h('button', { class: name ? 'danger' : 'main', disabled: isBusy || !isConfirmed(), onclick: ignoreDoubleClick },
                isBusy ? 'Working…' : action))));
    const update = () => {
        show();
        show(); // the command needs the values of the fields that have just been drawn
    };
    update();
    dialog.addEventListener('close', () => {
        draw(dialog);
        dialog.remove();
    });
    dialog.showModal();
}

/** The commands of the actions under way. A double click must not send one twice. */
const acting = new Set();

/** Acts at once, for what can be undone: act('host2 takes tasks again', 'orch node update …', () => post(…)). */
export async function act(message, same, run) {
    if (acting.has(same))
        return;
    acting.add(same);
    try {
        await run();
        done(message, same);
        refreshPolls();
    } catch (failure) {
        refused(failure);
    } finally {
        acting.delete(same);
    }
}
