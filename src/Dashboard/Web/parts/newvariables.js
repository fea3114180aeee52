// The fields of a form for variables that a stack does not have yet. Each can get a random value. The form's deploy stores them.
import { isSecretName } from '../lib/masking.js';
import { joinWords } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { command } from './command.js';
import { variableName } from './dialog.js';
import { button } from './layout.js';

/** 64 hexadecimal digits, as "orch stack env set --generate" makes them. */
const generate = () => Array.from(crypto.getRandomValues(new Uint8Array(32)), byte => byte.toString(16).padStart(2, '0')).join('');

/** The state of the fields. `asked` has the names that the files need, and `known` keeps a value while they do not ask for it. */
export const noVariables = () => ({ asked: [], known: [], added: [] });

export function askFor(variables, names) {
    for (const name of names.filter(one => !variables.known.some(row => row.name === one)))
        variables.known.push({ key: `asked ${name}`, name, value: '', isAsked: true });
    variables.asked = names.filter(name => !variables.added.some(row => row.name === name));
}

const rowsOf = ({ asked, known, added }) => [...asked.map(name => known.find(row => row.name === name)), ...added];

const filled = variables => rowsOf(variables).filter(row => row.name && (row.value || row.isEmpty));

/** As NAME=VALUE. */
export const entriesOf = variables => filled(variables).map(row => `${row.name}=${row.value}`);

/** `onchange` is called after each input. */
export function variableFields(variables, stack, onchange) {
    const add = () => {
        variables.added.push({ key: `added ${variables.added.length}`, name: '', value: '' });
        onchange();
    };
    return h('fieldset', { key: 'variables' }, h('legend', 'Variables'),
        variables.asked.length > 0 && h('p.note', 'The file needs these values. The deploy stores them for this stack.'),
        rowsOf(variables).map(row => fields(row, onchange)),
        commandsOf(stack || 'STACK', filled(variables)).map(command), h('p', { key: 'add' }, button('Add a variable', add, 'quiet')));
}

function fields(row, onchange) {
    const set = values => {
        Object.assign(row, values);
        onchange();
    };
    const [label, isUndecided] = [row.name || 'the variable', row.name !== '' && !row.isEmpty];
    return h('div.variable', { key: row.key },
        row.isAsked ? h('code', row.name) : h('input', {
            value: row.name, placeholder: 'NAME', 'aria-label': 'Name of the variable', ...variableName,
            required: row.value !== '', spellcheck: 'false', oninput: event => set({ name: event.target.value }),
        }),
        h('input', {
            type: row.isGenerated || isSecretName(row.name) ? 'password' : 'text', value: row.value, placeholder: 'not set',
            'aria-label': `Value of ${label}`, autocomplete: 'new-password', spellcheck: 'false', required: isUndecided && !row.isAsked,
            oninput: event => set({ value: event.target.value, isGenerated: false, isEmpty: false }),
        }),
        h('button', {
            type: 'button', 'aria-label': `Generate ${row.name || 'a value'}`,
            onclick: () => set({ value: generate(), isGenerated: true, isEmpty: false }),
        }, 'Generate'),
        row.name && !row.value && h('label.option',
            h('input', { type: 'checkbox', checked: Boolean(row.isEmpty), onchange: event => set({ isEmpty: event.target.checked }) }),
            `Leave ${label} empty`));
}

function commandsOf(stack, rows) {
    const typed = rows.filter(row => !row.isGenerated).map(row => `${row.name}=${row.isEmpty ? '' : 'VALUE'}`);
    const generated = rows.filter(row => row.isGenerated).map(row => row.name);
    return [
        typed.length > 0 && joinWords(['orch', 'stack', 'env', 'set', stack, ...typed]),
        generated.length > 0 && joinWords(['orch', 'stack', 'env', 'set', '--generate', stack, ...generated]),
    ].filter(Boolean);
}
