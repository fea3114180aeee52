// A stack from Git: the form that previews a branch and then watches it, and the result of the watch's last deploy.
import { post, put, Refusal } from '../lib/api.js';
import { questionsOf } from '../lib/consent.js';
import { draftOf } from '../lib/drafts.js';
import { go } from '../lib/navigation.js';
import { stackPath } from '../lib/paths.js';
import { refreshPolls } from '../lib/poll.js';
import { mayAdminister } from '../lib/session.js';
import { joinWords } from '../lib/shell.js';
import { gitParts, gitSource } from '../lib/stacktext.js';
import { h } from '../lib/view.js';
import { deployForm } from './deployform.js';
import { field, stackNameField } from './dialog.js';
import { button, card } from './layout.js';
import { askFor, noVariables } from './newvariables.js';
import { planOf } from './plan.js';
import { editWatch, watchCard, watchPath } from './watches.js';

const draftKey = name => `git ${name ?? ''}`;

/** Returns a function that draws the form, for a new stack if `edited` is null. It takes the watches that exist. */
export function gitForm(view, edited, close) {
    const kept = draftOf(draftKey(edited?.name));
    const draft = kept.draft
        ?? { ...gitParts(edited?.source ?? ''), file: edited?.stack ?? '', name: edited?.name ?? '', variables: noVariables() };
    const edit = values => {
        kept.save(Object.assign(draft, values));
        view.refresh();
    };
    let replaced = edited;
    const end = () => {
        kept.clear();
        close?.();
    };
    const steps = deployForm(view, draft, sourceOf(view, draft, { isNew: !edited, edit, end, isReplacing: () => Boolean(replaced) }));
    const set = name => event => edit({ [name]: event.target.value.trim() });
    const input = (label, name, more) => field(label, name, draft[name], { oninput: set(name), ...more });
    return (watches = []) => {
        replaced = edited ?? watches.find(watch => watch.name === draft.name);
        return card(edited ? 'Edit the watch' : 'Deploy a folder at each commit', edited && button('Cancel', end, 'quiet'),
            h('form.body.form', { onsubmit: steps.onsubmit },
                input('Repository', 'url', { required: true, placeholder: 'https://git.example/team/stacks.git' }),
                h('div.pair',
                    input('Branch', 'branch', { placeholder: 'the default branch' }), input('Folder', 'folder', { placeholder: '.' })),
                input('Stack file in the folder', 'file', { placeholder: 'compose.yml' }),
                h('p.note', 'Every manager must be able to read the repository. Host names go into its stack file, as routes.'),
                !edited && stackNameField(draft.name, set('name')),
                !edited && replaced
                    && h('p.away', { key: 'watched' }, `${draft.name} watches ${replaced.source}. This replaces that watch.`),
                steps.draw()));
    };
}

function sourceOf(view, draft, { isNew, edit, end, isReplacing }) {
    const source = () => gitSource(draft.url, draft.branch, draft.folder);
    const requestOf = ({ variables, prune, force, chosen }) =>
        ({ Source: source(), File: draft.file, Variables: variables, Prunes: prune, IsForced: force, Accepted: chosen });
    return {
        isNew, edit, action: 'Watch and deploy',
        inputs: () => [source(), draft.file],
        preview: async options => {
            const found = await post(`${watchPath(draft.name)}/preview`, requestOf(options), { signal: view.signal });
            askFor(draft.variables, found.Outline?.Unset ?? []);
            if (!found.DryRun)
                throw new Refusal(400, `The commit ${found.Commit.slice(0, 8)} cannot be deployed.`, found.Problems);
            return { dryRun: found.DryRun, stored: found.Outline?.Stored ?? [], commit: found.Commit };
        },
        deploy: async ({ name, dryRun, commit }, options) => {
            const accepted = [...options.chosen, ...questionsOf(planOf(dryRun)).map(question => question.key)];
            const shown = { Commit: commit, Stamp: dryRun.Plan.Stamp, Accepted: accepted };
            const reply = await put(watchPath(name), { ...requestOf(options), ...shown });
            end();
            refreshPolls();
            go(stackPath(name));
            return reply;
        },
        command: () => [
            isReplacing() && joinWords(['orch', 'stack', 'watch', 'rm', draft.name]),
            joinWords(['orch', 'stack', 'watch', ...draft.file ? ['-c', draft.file] : [], source(), draft.name]),
        ].filter(Boolean).join(' && '),
        note: ({ commit }) => `This is the plan of commit ${commit.slice(0, 8)}. Later commits are deployed without a preview.`,
    };
}

/** Returns a function that draws a stack's watch, and its form while the user edits it. */
export function gitStatus(view, name) {
    let form = null;
    let isEditing = view.query.has('edit') || Boolean(draftOf(draftKey(name)).draft);
    const setEditing = value => {
        [isEditing, form] = [value, null];
        view.refresh();
    };
    return watch => {
        if (isEditing && mayAdminister())
            form ??= gitForm(view, watch, () => setEditing(false));
        return [form?.(), watchCard(watch, 'Watched branch', () => watch.tag ? editWatch(watch) : setEditing(true))];
    };
}
