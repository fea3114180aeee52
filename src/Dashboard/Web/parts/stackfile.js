// The file of a stack: its editor, the preview of its changes, and its deploy.
import { get, open as send } from '../lib/api.js';
import { consenting, questionsOf } from '../lib/consent.js';
import { maskStackFile } from '../lib/masking.js';
import { go } from '../lib/navigation.js';
import { envPath, stackPath } from '../lib/paths.js';
import { mayDeploy } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { stacks } from '../lib/stacks.js';
import { withRoute } from '../lib/stacktext.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { command } from './command.js';
import { ask, stackNameField } from './dialog.js';
import { changeList, lossList } from './difference.js';
import { editor, goTo, listing } from './editor.js';
import { button, errorNote } from './layout.js';
import { done, warned } from './message.js';
import { newVariables } from './newvariables.js';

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

/** Returns a function that draws the file of a stack, or of a new one if the name is null. */
export function stackFile(view, name) {
    const file = {
        view, name: name ?? '', isNew: !name, text: name ? null : example, isRevealed: !name, prune: false, auth: false,
        services: ['web'], host: '', variables: newVariables(() => set(file, { preview: null })),
    };
    view.signal.addEventListener('abort', () => clearTimeout(file.timer));
    return () => {
        // A text that the user has not touched follows the stack, which a rollback or another client may change.
        const isUntouched = name && (file.text === null || file.text === file.loaded);
        if (isUntouched && !file.isBusy && file.specs !== specsOf(name))
            read(file);
        if (file.text === null)
            return errorNote(file.problem?.message) || h('p.empty', 'Loading…');
        return file.isRevealed && (file.isNew || mayDeploy(name)) ? form(file) : readOnly(file);
    };
}

const specsOf = name => JSON.stringify((stacks().get(name) ?? []).map(service => service.Spec));

function set(file, values) {
    Object.assign(file, values);
    file.view.refresh();
}

const read = file => work(file, async () => {
    const [{ signal }, before] = [file.view, file.text];
    file.specs = specsOf(file.name);
    const { Inputs: inputs = {} } = await get(envPath(file.name), { signal });
    const text = await (await send('GET', `/own/stacks/${encodeURIComponent(file.name)}/file`, { signal })).text();
    file.inputs = inputs;
    if (file.text !== before || text === before)
        return;
    Object.assign(file, { loaded: text, isRevealed: maskStackFile(text) === text });
    edit(file, { text });
});

/** Changes the text or the name, which decide the services and the unset variables that the form offers. */
function edit(file, values) {
    set(file, { ...values, preview: null });
    clearTimeout(file.timer);
    if (file.isNew || mayDeploy(file.name))
        file.timer = setTimeout(() => outline(file).catch(failure => set(file, { problem: failure })), outlineDelay);
}

async function outline(file) {
    const { name, text, view } = file;
    const stack = /^[a-z0-9][\w.-]*$/i.test(name) && mayDeploy(name) ? name : null; // the user may still be typing it
    const found = await (await send('POST', '/own/outline', { body: text, query: { stack }, signal: view.signal })).json();
    if (name !== file.name || text !== file.text)
        return;
    file.variables.askFor(found.Unset);
    set(file, { services: found.Services, hasUnset: found.Unset.length > 0 });
}

async function work(file, run) {
    set(file, { isBusy: true, problem: null });
    try {
        await run();
        set(file, { isBusy: false });
    } catch (failure) {
        set(file, { isBusy: false, problem: failure, preview: null });
    }
}

const request = async (file, method, what, more) => (await send(method, `/own/stacks/${encodeURIComponent(file.name)}${what}`, {
    body: file.text, query: { prune: file.prune ? 1 : null, auth: file.auth ? 1 : null, ...more }, signal: file.view.signal,
})).json();

function originNote(file) {
    const { Text: pasted, IsTextCurrent: isCurrent } = file.inputs;
    if (isCurrent)
        return h('p.note', 'This is the file of the last deploy, as it was pasted.');
    if (pasted && pasted === file.text)
        return h('p.away', 'The stack has changed since this file was pasted. A deploy of it undoes those changes.');
    const open = () => edit(file, { text: pasted, isRevealed: maskStackFile(pasted) === pasted });
    return h('p.note', 'This file is generated from the running stack. It never includes the contents of secrets.',
        pasted && [' The stack differs from the file that was pasted last. ', button('Open that file', open, 'quiet')]);
}

const readOnly = file => h('div.deploy', { key: 'listing' }, listing(maskStackFile(file.text), 'Stack file'), h('div.card.side',
    mayDeploy(file.name)
        && [h('p', 'Passwords in this file are hidden.'), button('Show passwords and edit', () => set(file, { isRevealed: true }), 'main')],
    originNote(file)));

function form(file) {
    const locations = (file.problem?.problems ?? []).map(({ Where: where, Message: message }) => {
        const [, line, column] = /^stack\.yml:(\d+):(\d+)$/.exec(where) ?? [];
        return { line: Number(line), column: Number(column), where, message };
    });
    const onsubmit = event => {
        event.preventDefault();
        work(file, () => preview(file));
    };
    const option = (name, text) => h('label.option',
        h('input', { type: 'checkbox', checked: file[name], onchange: event => set(file,
            { [name]: event.target.checked, preview: null }) }), text);
    return h('form.deploy', { onsubmit },
        editor({
            id: editorId, text: file.text, label: 'Stack file', marks: locations.map(one => one.line),
            ontext: text => edit(file, { text }),
        }),
        h('div.card.side',
            file.isNew && stackNameField(file.name, event => edit(file, { name: event.target.value })),
            file.variables.draw(file.name, file.hasUnset && 'The file needs these values. The cluster stores them for this stack.'),
            routeFields(file),
            option('prune', 'Remove services that are not in the file'), option('auth', 'Send registry credentials to the nodes'),
            h('div.actions', { key: 'actions' },
                h('button', { class: file.preview ? null : 'main', disabled: file.isBusy }, previewLabel(file)),
                file.preview && hasChanges(file)
                    && h('button.main', { type: 'button', disabled: file.isBusy, onclick: () => deploy(file) }, 'Deploy')),
            file.problem && h('div.problem', { role: 'alert' }, h('p', file.problem.message),
                locations.length > 0 && h('ul', locations.map(locationItem))),
            file.preview ? previewOf(file) : !file.isNew && originNote(file)));
}

function previewLabel(file) {
    if (file.isBusy)
        return 'Working…';
    return file.variables.filled().length > 0 ? 'Store variables and preview' : 'Preview changes';
}

const serviceOf = file => file.services.includes(file.service) ? file.service : file.services[0];

const routeFields = file => file.services.length > 0 && h('div.pair', { key: 'route' },
    h('label', 'Add a host name', h('input', {
        value: file.host, placeholder: 'app.example.com', autocomplete: 'off', spellcheck: 'false',
        oninput: event => set(file, { host: event.target.value.trim(), preview: null }),
    })),
    h('label', 'For the service', h('select', { onchange: event => set(file, { service: event.target.value }) },
        file.services.map(key => h('option', { key, value: key, selected: key === serviceOf(file) }, key)))),
    file.host && h('p.note', 'The preview adds this route to the end of the file.'));

const locationItem = ({ line, column, where, message }) =>
    h('li', line ? button(`Line ${line}, column ${column}`, () => goTo(editorId, line, column), 'quiet') : where, `: ${message}`);

/** A preview counts only for the text and the options that it was made from. */
async function preview(file) {
    clearTimeout(file.timer);
    await outline(file); // a variable that somebody has stored meanwhile is no longer asked for
    if (file.variables.filled().length > 0) {
        await file.variables.store(file.name);
        await outline(file);
    }
    if (file.host && file.services.length > 0)
        set(file, { text: withRoute(file.text, serviceOf(file), file.host), host: '' });
    const inputs = () => JSON.stringify([file.name, file.text, file.prune, file.auth, file.host, file.variables.filled()]);
    const asked = inputs();
    const result = await request(file, 'POST', '/preview');
    file.preview = asked === inputs() ? result : null;
}

const changesOf = ({ Plan: plan }) => plan?.Changes ?? [];

/** A new comment changes no service, but the cluster keeps the text. */
const hasNewText = ({ text, loaded }) => text !== loaded;

const hasChanges = file => changesOf(file.preview).length > 0 || hasNewText(file);

const warningsOf = ({ Warnings: warnings = [] }) => warnings.map(text => text.replace(/^WARNING: /, ''));

const commandOf = ({ name, prune, auth }) =>
    `orch stack deploy -c stack.yml --resolve-image changed${prune ? ' --prune' : ''}${auth ? ' --with-registry-auth' : ''} ${quote(name)}`;

/** The warnings must be in sight with the button that deploys. The element gets its position after this call. */
const reveal = element => void queueMicrotask(() => element.scrollIntoView({ block: 'nearest' }));

const planOf = preview => ({ ...preview.Plan, Questions: preview.Questions });

function previewOf(file) {
    const plan = planOf(file.preview);
    const all = changesOf(file.preview);
    return h('section.preview', { key: 'preview', 'aria-live': 'polite', met: reveal },
        h('h2', all.length === 0 ? 'No changes' : count(all.length, 'change')),
        warningsOf(file.preview).map(text => h('p.away', text)),
        lossList(plan),
        stacks().get(file.name)?.some(service => service.IsStopped) && h('p.away', 'A deploy starts the stopped services.'),
        changeList(all),
        plan?.Mounts?.map(line => h('p.note', `${line}.`)),
        all.length === 0 && hasNewText(file) && h('p.note', 'A deploy only stores the new text of the file.'),
        hasChanges(file) && command(commandOf(file)));
}

function deploy(file) {
    const removed = changesOf(file.preview).filter(change => change.Action === 'removed');
    const [same, message] = [commandOf(file), `${file.name} is being deployed`];
    const [plan, consent, shown] = [planOf(file.preview), consenting(planOf(file.preview)), warningsOf(file.preview)];
    const fields = () => lossList(plan);
    const run = async () => {
        const further = warningsOf(await consent(given => request(file, 'PUT', '', given))).filter(text => !shown.includes(text));
        if (further.length > 0)
            warned(`The deploy of ${file.name} has ${count(further.length, 'warning')}`, further);
        Object.assign(file, { preview: null, loaded: file.text, specs: null });
        go(stackPath(file.name));
    };
    if (removed.length === 0 && questionsOf(plan).length > 0)
        return ask({ title: `Deploy ${file.name}?`, action: 'Deploy', name: file.name, fields, same, run, done: message });
    if (removed.length === 0)
        return work(file, () => run().then(() => done(message, same)));
    return ask({
        title: `Deploy ${file.name} and remove ${count(removed.length, 'object')}?`, action: 'Deploy and remove', same, run, done: message,
        text: `This removes ${removed.map(change => `${change.Kind} ${change.Name}`).join(', ')}.`,
        fields, name: removed.length === 1 ? removed[0].Name : file.name,
    });
}
