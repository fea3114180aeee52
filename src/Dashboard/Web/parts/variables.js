// The variables that the cluster stores for a stack's file.
import { get, post } from '../lib/api.js';
import { envPath } from '../lib/paths.js';
import { poll } from '../lib/poll.js';
import { mayDeploy } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { ask, field, variableName } from './dialog.js';
import { facts } from './facts.js';
import { button, card, errorNote } from './layout.js';
import { variable } from './settings.js';

/** Polls them while the tab "variables" is open. Returns a function that draws them. */
export function followVariables(view, stack) {
    const path = envPath(stack);
    const stored = poll(() => get(path, { signal: view.signal }),
        { every: 5_000, signal: view.signal, isWanted: () => view.query.get('show') === 'variables' });
    const revealed = new Set();
    const note = `The change takes effect with the next deploy of ${stack}.`;
    const set = given => ask({
        title: given ? `Change ${given}` : 'Store a variable', action: 'Store', note, isWide: true,
        fields: () => [
            field('Name', 'variable', given ?? '', { required: true, readonly: Boolean(given), ...variableName }),
            h('label', 'Value', h('textarea', { name: 'value', rows: 3, spellcheck: 'false', autocomplete: 'off' })),
            h('label.option', h('input', { type: 'checkbox', name: 'empty' }), 'Store an empty value'),
        ],
        same: ({ variable: name }) => `orch stack env set ${quote(stack)} ${quote(name || 'NAME')}=VALUE`,
        done: ({ variable: name }) => `${name} was stored`,
        run: ({ variable: name, value, empty }) => {
            if (value.trim() === '' && !empty)
                throw new Error('Enter a value, or choose “Store an empty value”.');
            return post(path, { Set: [`${name}=${value.replaceAll('\r\n', '\n')}`] });
        },
    });
    const remove = name => ask({
        title: `Remove ${name}?`, name, action: 'Remove', note, text: 'The cluster keeps no other copy of its value.',
        same: `orch stack env rm ${quote(stack)} ${quote(name)}`, done: `${name} was removed`, run: () => post(path, { Remove: [name] }),
    });
    const row = text => {
        const [name, value] = variable(text, revealed);
        const action = (label, run) => h('button.quiet', { 'aria-label': `${label} ${name}`, onclick: () => run(name) }, label);
        return [name, [value, mayDeploy(stack) && [action('Change', set), action('Remove', remove)]]];
    };
    return () => [
        errorNote(stored.error),
        stored.value === null && h('p.empty', 'Your role may not view the stored variables.'),
        stored.value && card('Stored variables', mayDeploy(stack) && button('Store a variable', () => set(), 'quiet'),
            stored.value.Env?.length > 0 ? facts(stored.value.Env.map(row))
                : h('p.empty', 'No variables yet. A stored variable replaces ${NAME} in the stack file, no matter who deploys it.')),
    ];
}
