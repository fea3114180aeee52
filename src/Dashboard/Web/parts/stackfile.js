// The file of a stack in its editor, and its deploy.
import { get, open as send } from '../lib/api.js';
import { draftOf } from '../lib/drafts.js';
import { maskStackFile } from '../lib/masking.js';
import { go } from '../lib/navigation.js';
import { envPath, stackPath } from '../lib/paths.js';
import { mayDeploy } from '../lib/session.js';
import { joinWords } from '../lib/shell.js';
import { stacks } from '../lib/stacks.js';
import { withRoute } from '../lib/stacktext.js';
import { h } from '../lib/view.js';
import { deployForm } from './deployform.js';
import { ask, stackNameField } from './dialog.js';
import { editor, goTo, listing } from './editor.js';
import { button, errorNote } from './layout.js';
import { askFor, noVariables } from './newvariables.js';
import { changesOf } from './plan.js';

const editorId = 'stack-file';

/** The pause in the typing after which the file's services and variables are read. */
const outlineDelay = 400;

const example = `services:
  web:
    image: nginx
    deploy:
      replicas: 2
    x-orch:
      routes: [web.localhost]
`;

/** `original` is the text from which the draft began. */
const freshDraft = (name, text) =>
    ({ name, text, original: text, host: '', service: '', prune: false, auth: false, variables: noVariables() });

/** Returns a function that draws the file of a stack, or of a new one if the name is null. It takes the stack's watch, if there is one. */
export function stackFile(view, name) {
    const kept = draftOf(`file ${name ?? ''}`);
    const file = { view, kept, isNew: !name, draft: kept.draft ?? freshDraft(name ?? '', null), services: [], stored: [], inputs: {} };
    file.form = deployForm(view, file.draft, sourceOf(file));
    view.signal.addEventListener('abort', () => clearTimeout(file.timer));
    if (file.isNew)
        adopt(file, example);
    return watch => {
        if (!file.isNew && !file.isReading && file.specs !== specsOf(name))
            read(file);
        if (file.loaded === undefined)
            return errorNote(file.error) || h('p.empty', 'Loading…');
        return file.isNew || (file.draft.isRevealed && mayDeploy(name)) ? form(file, watch) : readOnly(file);
    };
}

const specsOf = name => JSON.stringify((stacks().get(name) ?? []).map(service => service.Spec));

const pathOf = ({ draft }) => `/own/stacks/${encodeURIComponent(draft.name)}`;

async function read(file) {
    const { signal } = file.view;
    Object.assign(file, { isReading: true, specs: specsOf(file.draft.name) });
    try {
        const { Inputs: inputs = {} } = await get(envPath(file.draft.name), { signal });
        const text = await (await send('GET', `${pathOf(file)}/file`, { signal })).text();
        Object.assign(file, { inputs, error: '' });
        adopt(file, text);
    } catch (failure) {
        file.error = failure.message;
    }
    file.isReading = false;
    file.view.refresh();
}

/** A text that the user has not touched follows the stack, which a rollback or another client may change. */
function adopt(file, text) {
    const { draft } = file;
    file.loaded = text;
    if (draft.text === draft.original && draft.text !== text)
        Object.assign(draft, { text, original: text, isRevealed: maskStackFile(text) === text });
    readOutlineSoon(file);
}

function edit(file, values) {
    file.kept.save(Object.assign(file.draft, values));
    if ('text' in values || 'name' in values)
        readOutlineSoon(file);
    file.view.refresh();
}

function reset(file, text) {
    file.kept.clear();
    Object.assign(file.draft, freshDraft(file.isNew ? '' : file.draft.name, text));
    readOutlineSoon(file);
    file.view.refresh();
}

function readOutlineSoon(file) {
    clearTimeout(file.timer);
    const refresh = () => readOutline(file).catch(failure => file.error = failure.message).finally(file.view.refresh);
    if (file.isNew || mayDeploy(file.draft.name))
        file.timer = setTimeout(refresh, outlineDelay);
}

/** The text and the name decide the services and the unset variables that the form offers. */
async function readOutline(file) {
    const { draft, view: { signal } } = file;
    const { name, text } = draft;
    clearTimeout(file.timer);
    const stack = /^[a-z0-9][\w.-]*$/i.test(name) && mayDeploy(name) ? name : null; // the user may still be typing it
    const found = await (await send('POST', '/own/outline', { body: { Text: text }, query: { stack }, signal })).json();
    if (name !== draft.name || text !== draft.text)
        return;
    askFor(draft.variables, found.Unset ?? []);
    Object.assign(file, { services: found.Services ?? [], stored: found.Stored ?? [], error: '' });
}

const serviceOf = ({ draft, services }) => services.includes(draft.service) ? draft.service : services[0];

/** The editor's text gets the route only with the deploy, so the host name can be corrected until then. */
const textOf = file =>
    file.draft.host && file.services.length > 0 ? withRoute(file.draft.text, serviceOf(file), file.draft.host) : file.draft.text;

function sourceOf(file) {
    const { draft, view } = file;
    const request = async (method, path, { variables, prune, force }, consent) => (await send(method, path, {
        body: { Text: textOf(file), Variables: variables }, signal: method === 'POST' ? view.signal : undefined,
        query: { prune: prune ? 1 : null, auth: draft.auth ? 1 : null, force: force ? 1 : null, ...consent },
    })).json();
    return {
        isNew: file.isNew, action: 'Deploy', locate,
        edit: values => edit(file, values),
        inputs: () => [textOf(file), draft.auth],
        prepare: () => readOutline(file), // a variable that somebody has stored since is no longer asked for
        preview: async options => ({ dryRun: await request('POST', `${pathOf(file)}/preview`, options), stored: file.stored }),
        deploy: async ({ name }, options, consent) => {
            const [text, reply] = [textOf(file), await consent(given => request('PUT', pathOf(file), options, given))];
            Object.assign(file, { loaded: text, specs: null });
            reset(file, text);
            go(stackPath(name));
            return reply;
        },
        command: ({ prune, force }) => joinWords([
            'orch', 'stack', 'deploy', '-c', 'stack.yml', '--resolve-image', 'changed',
            ...[prune && '--prune', draft.auth && '--with-registry-auth', force && '--force'].filter(Boolean), draft.name,
        ]),
        note: ({ dryRun }) =>
            changesOf(dryRun).length === 0 && textOf(file) !== file.loaded && 'A deploy only stores the new text of the file.',
    };
}

const placeOf = problem => /^stack\.yml:(\d+):(\d+)$/.exec(problem.Where)?.slice(1).map(Number);

function locate(problem) {
    const [line, column] = placeOf(problem) ?? [];
    return line ? button(`Line ${line}, column ${column}`, () => goTo(editorId, line, column), 'quiet') : null;
}

/** Returns a warning if the editor's text is older than the stack. */
function outdatedNote({ inputs, draft, loaded }) {
    const isLastPasted = inputs.Text === draft.text && !inputs.IsTextCurrent;
    const since = isLastPasted ? 'this file was pasted' : draft.original !== loaded && 'this draft was begun';
    return since && h('p.away', { key: 'outdated' }, `The stack has changed since ${since}. A deploy of it undoes those changes.`);
}

function originNote(file) {
    const { Text: pasted, IsTextCurrent: isCurrent } = file.inputs;
    const { text, original } = file.draft;
    if (outdatedNote(file))
        return null;
    if (isCurrent)
        return text === original && h('p.note', 'This is the stack’s file, as it was pasted.');
    const open = () => edit(file, { text: pasted, isRevealed: maskStackFile(pasted) === pasted });
    return h('p.note', 'This file is generated from the running stack. It never includes the contents of secrets.',
        pasted && text === original
            && [' The stack differs from the file that was pasted last. ', button('Open that file', open, 'quiet')]);
}

function readOnly(file) {
    const reveal = () => {
        file.draft.isRevealed = true;
        file.view.refresh();
    };
    return h('div.deploy', { key: 'listing' }, listing(maskStackFile(file.draft.text), 'Stack file'), h('div.card.side',
        mayDeploy(file.draft.name) && [h('p', 'Passwords in this file are hidden.'), button('Show passwords and edit', reveal, 'main')],
        mayDeploy(file.draft.name) && outdatedNote(file), originNote(file)));
}

const discard = file => ask({
    title: 'Discard this draft?', text: 'Your changes to the file are lost.', action: 'Discard', done: 'The draft was discarded',
    run: () => reset(file, file.loaded),
});

function form(file, watch) {
    const { draft, form: steps } = file;
    const marks = (steps.problem()?.problems ?? []).map(problem => placeOf(problem)?.[0]);
    const credentials = steps.option('auth', 'Send registry credentials to the nodes');
    return h('form.deploy', { onsubmit: steps.onsubmit },
        editor({ id: editorId, text: draft.text, label: 'Stack file', marks, ontext: text => edit(file, { text }) }),
        h('div.card.side',
            watch && h('p.away', { key: 'watched' }, 'This stack is deployed from Git. The next commit overwrites what you deploy here.'),
            file.isNew && stackNameField(draft.name, event => edit(file, { name: event.target.value })),
            outdatedNote(file), errorNote(file.error),
            steps.draw([routeFields(file), credentials], !file.isNew && originNote(file)),
            draft.text !== draft.original && h('p.note', { key: 'draft' }, 'This tab keeps your draft. ',
                button('Discard the draft', () => discard(file), 'quiet'))));
}

const routeFields = file => file.services.length > 0 && h('div.pair', { key: 'route' },
    h('label', 'Add a host name', h('input', {
        value: file.draft.host, placeholder: 'app.example.com', autocomplete: 'off', spellcheck: 'false',
        oninput: event => edit(file, { host: event.target.value.trim() }),
    })),
    h('label', 'For the service', h('select', { onchange: event => edit(file, { service: event.target.value }) },
        file.services.map(key => h('option', { key, value: key, selected: key === serviceOf(file) }, key)))),
    file.draft.host && h('p.note', 'The deploy adds this route to the end of the file.'));
