// The fields of a form for variables that a stack does not have yet. Each can get a random value.
import { get, post } from '../lib/api.js';
import { isSecretName } from '../lib/masking.js';
import { envPath } from '../lib/paths.js';
import { joinWords } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { command } from './command.js';
import { button } from './layout.js';
import { done } from './message.js';

/** 64 hexadecimal digits, as "orch stack env set --generate" makes them. */
const generate = () => Array.from(crypto.getRandomValues(new Uint8Array(32)), byte => byte.toString(16).padStart(2, '0')).join('');

/**
 * Returns { askFor, filled, draw, store }. askFor(names) sets the variables that the file needs, and the user can add others. `onchange`
 * is called after each input.
 */
export function newVariables(onchange) {
    const known = new Map(); // a value survives an edit during which the file does not ask for it
    let [asked, added] = [[], []];
    const filled = () => [...asked, ...added].filter(row => row.name && row.value);
    const add = () => {
        added.push({ key: `added ${added.length}`, name: '', value: '' });
        onchange();
    };
    return {
        filled,
        askFor: names => asked = names.map(name =>
            known.get(name) ?? known.set(name, { key: `asked ${name}`, name, value: '', isAsked: true }).get(name)),
        draw: (stack, note) => h('fieldset', { key: 'variables' }, h('legend', 'Variables'),
            note && h('p.note', note), [...asked, ...added].map(row => fields(row, onchange)),
            commandsOf(stack || 'STACK', filled()).map(command), h('p', { key: 'add' }, button('Add a variable', add, 'quiet'))),
        store: async stack => {
            const rows = filled();
            await store(stack, rows);
            rows.forEach(row => known.delete(row.name));
            [asked, added] = [asked.filter(row => !rows.includes(row)), []];
        },
    };
}

function fields(row, onchange) {
    const set = values => {
        Object.assign(row, values);
        onchange();
    };
    return h('div.variable', { key: row.key },
        row.isAsked ? h('code', row.name) : h('input', {
            value: row.name, placeholder: 'NAME', 'aria-label': 'Name of the variable', pattern: '[A-Za-z_][A-Za-z0-9_]*',
            required: row.value !== '', spellcheck: 'false', oninput: event => set({ name: event.target.value }),
        }),
        h('input', {
            type: row.isGenerated || isSecretName(row.name) ? 'password' : 'text', value: row.value, placeholder: 'not set',
            'aria-label': `Value of ${row.name || 'the variable'}`, autocomplete: 'new-password', spellcheck: 'false',
            oninput: event => set({ value: event.target.value, isGenerated: false }),
        }),
        h('button', {
            type: 'button', 'aria-label': `Generate ${row.name || 'a value'}`, onclick: () => set({ value: generate(), isGenerated: true }),
        }, 'Generate'));
}

function commandsOf(stack, rows) {
    const typed = rows.filter(row => !row.isGenerated).map(row => `${row.name}=VALUE`);
    const generated = rows.filter(row => row.isGenerated).map(row => row.name);
    return [
        typed.length > 0 && joinWords(['orch', 'stack', 'env', 'set', stack, ...typed]),
        generated.length > 0 && joinWords(['orch', 'stack', 'env', 'set', '--generate', stack, ...generated]),
    ].filter(Boolean);
}

/** A random value never replaces a stored one, which may be the password of data that a removed stack has left. */
async function store(stack, rows) {
    if (rows.length === 0)
        return;
    const { Env: stored = [] } = await get(envPath(stack));
    const kept = rows.filter(row => row.isGenerated && stored.some(text => text.startsWith(`${row.name}=`) && text !== `${row.name}=`));
    const changed = rows.filter(row => !kept.includes(row));
    if (changed.length > 0) {
        await post(envPath(stack), { Set: changed.map(row => `${row.name}=${row.value}`) });
        done(`Stored ${changed.map(row => row.name).join(', ')}`, commandsOf(stack, changed).join(' && '));
    }
    kept.forEach(row => done(`${row.name} is already set, and was not changed`));
}
