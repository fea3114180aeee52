// A stack from Git: the form that begins to watch a branch, and the result of its last deploy.
import { sentencesOf } from '../lib/api.js';
import { go } from '../lib/navigation.js';
import { stackPath } from '../lib/paths.js';
import { mayAdminister } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { stacks } from '../lib/stacks.js';
import { gitSource, unsetInLog } from '../lib/stacktext.js';
import { h } from '../lib/view.js';
import { command } from './command.js';
import { field, stackNameField } from './dialog.js';
import { card } from './layout.js';
import { done } from './message.js';
import { newVariables } from './newvariables.js';
import { createWatch, runWatch, watchCard } from './watches.js';

/** Returns a function that draws a form around its content, with a button and the last refusal. */
function submitting(view, run) {
    const state = { isBusy: false, problem: null };
    const onsubmit = async event => {
        event.preventDefault();
        Object.assign(state, { isBusy: true, problem: null });
        view.refresh();
        await run().catch(failure => state.problem = failure);
        state.isBusy = false;
        view.refresh();
    };
    return (action, ...content) => h('form.body.form', { onsubmit }, content,
        state.problem && h('div.problem', { key: 'problem', role: 'alert' }, sentencesOf(state.problem).map(line => h('p', line))),
        h('div.actions', { key: 'actions' }, h('button.main', { disabled: state.isBusy }, state.isBusy ? 'Working…' : action)));
}

/** Returns a function that draws the form for a new stack. */
export function gitForm(view) {
    const [given, variables] = [{ url: '', branch: '', folder: '', name: '' }, newVariables(view.refresh)];
    const source = () => gitSource(given.url, given.branch, given.folder);
    const same = () => `orch stack watch ${quote(source() || 'URL')} ${quote(given.name || 'STACK')}`;
    const form = submitting(view, async () => {
        await variables.store(given.name); // the first deploy begins at once
        await createWatch({ name: given.name, source: source() });
        done(`Watching ${given.name}`, same());
        go(stackPath(given.name, 'git'));
    });
    const set = name => event => {
        given[name] = event.target.value.trim();
        view.refresh();
    };
    const input = (label, name, more) => field(label, name, given[name], { oninput: set(name), ...more });
    return () => card('Deploy a folder at each commit', null, form('Watch and deploy',
        input('Repository', 'url', { required: true, placeholder: 'https://git.example/team/stacks.git' }),
        h('div.pair', input('Branch', 'branch', { placeholder: 'the default branch' }), input('Folder', 'folder', { placeholder: '.' })),
        h('p.note', 'Every manager must be able to read the repository. Host names go into its stack file, as routes.'),
        stackNameField(given.name, set('name')),
        stacks().has(given.name) && h('p.away', { key: 'exists' }, `The stack ${given.name} exists. The branch’s files will change it.`),
        variables.draw(given.name, 'Add those that the stack file needs, such as passwords. They are stored before the first deploy.'),
        h('div.same', { key: 'same' }, h('p.note', 'Equivalent command'), command(same()))));
}

/** Returns a function that draws a stack's watch, with fields for the variables that its last deploy has missed. */
export function gitStatus(view) {
    const variables = newVariables(view.refresh);
    let shown;
    const form = submitting(view, async () => {
        await variables.store(shown.name);
        await runWatch(shown);
    });
    return watch => {
        const unset = watch.builder || watch.state === 'waiting' ? [] : unsetInLog(watch.log ?? '');
        shown = watch;
        variables.askFor(unset);
        return [
            unset.length > 0 && mayAdminister() && card('The stack file needs values', null,
                form('Store and deploy again', variables.draw(watch.name))),
            watchCard(watch, 'Watched branch'),
        ];
    };
}
