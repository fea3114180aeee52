// The file of a stack: its editor, the preview of its changes, and its deploy.
import { open as send } from '../lib/api.js';
import { consenting } from '../lib/consent.js';
import { maskStackFile } from '../lib/masking.js';
import { go } from '../lib/navigation.js';
import { stackPath } from '../lib/paths.js';
import { mayDeploy } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { command } from './command.js';
import { ask, field } from './dialog.js';
import { changeList, lossList } from './difference.js';
import { editor, goTo, listing } from './editor.js';
import { button, errorNote } from './layout.js';
import { done } from './message.js';

const editorId = 'stack-file';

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
    const file = { view, name: name ?? '', isNew: !name, text: name ? null : example, isRevealed: !name, prune: false, auth: false };
    return () => {
        if (file.text === null) {
            file.reading ??= read(file);
            return errorNote(file.problem?.message) || h('p.empty', 'Loading…');
        }
        return file.isRevealed && (file.isNew || mayDeploy(name)) ? form(file) : readOnly(file);
    };
}

function set(file, values) {
    Object.assign(file, values);
    file.view.refresh();
}

const read = file => work(file, async () => {
    file.text = await (await send('GET', `/own/stacks/${encodeURIComponent(file.name)}/file`, { signal: file.view.signal })).text();
    file.isRevealed = maskStackFile(file.text) === file.text;
});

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

const originNote = () => h('p.note', 'This file is generated from the running stack. It never includes the contents of secrets.');

const readOnly = file => h('div.deploy', { key: 'listing' }, listing(maskStackFile(file.text), 'Stack file'), h('div.card.side',
    mayDeploy(file.name)
        && [h('p', 'Passwords in this file are hidden.'), button('Show passwords and edit', () => set(file, { isRevealed: true }), 'main')],
    originNote()));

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
            ontext: text => set(file, { text, preview: null }),
        }),
        h('div.card.side',
            file.isNew && field('Stack name', 'stack', '', {
                required: true, pattern: '[A-Za-z0-9][A-Za-z0-9_.\\-]*',
                title: 'Letters, digits, “.”, “_” and “-”, beginning with a letter or digit',
                oninput: event => set(file, { name: event.target.value, preview: null }),
            }),
            option('prune', 'Remove services that are not in the file'), option('auth', 'Send registry credentials to the nodes'),
            h('div.actions',
                h('button', { class: file.preview ? null : 'main', disabled: file.isBusy }, file.isBusy ? 'Working…' : 'Preview changes'),
                file.preview && hasChanges(file.preview)
                    && h('button.main', { type: 'button', disabled: file.isBusy, onclick: () => deploy(file) }, 'Deploy')),
            file.problem && h('div.problem', { role: 'alert' }, h('p', file.problem.message),
                locations.length > 0 && h('ul', locations.map(locationItem))),
            file.preview ? previewOf(file) : !file.isNew && originNote()));
}

const locationItem = ({ line, column, where, message }) =>
    h('li', line ? button(`Line ${line}, column ${column}`, () => goTo(editorId, line, column), 'quiet') : where, `: ${message}`);

/** A preview counts only for the text and the options that it was made from. An old manager has no previews, but it can deploy. */
async function preview(file) {
    const inputs = () => JSON.stringify([file.name, file.text, file.prune, file.auth]);
    const asked = inputs();
    const result = await request(file, 'POST', '/preview')
        .catch(failure => failure.isUnknownRoute ? { isUnknown: true } : Promise.reject(failure));
    file.preview = asked === inputs() ? result : null;
}

const changesOf = ({ Plan: plan }) => plan?.Changes ?? [];

const hasChanges = result => result.isUnknown || changesOf(result).length > 0;

const commandOf = ({ name, prune, auth }) =>
    `orch stack deploy -c stack.yml --resolve-image changed${prune ? ' --prune' : ''}${auth ? ' --with-registry-auth' : ''} ${quote(name)}`;

function previewOf(file) {
    const { Warnings: warnings = [], isUnknown } = file.preview;
    const all = changesOf(file.preview);
    return h('section.preview', { 'aria-live': 'polite' },
        h('h2', isUnknown ? 'This manager is too old to preview changes' : all.length === 0 ? 'No changes' : count(all.length, 'change')),
        changeList(all),
        warnings.map(text => h('p.away', text)),
        hasChanges(file.preview) && command(commandOf(file)));
}

function deploy(file) {
    const removed = changesOf(file.preview).filter(change => change.Action === 'removed');
    const [same, message] = [commandOf(file), `${file.name} is being deployed`];
    const [plan, consent] = [file.preview.Plan, consenting(file.preview.Plan)];
    const run = async () => {
        await consent(given => request(file, 'PUT', '', given));
        file.preview = null;
        go(stackPath(file.name));
    };
    if (removed.length === 0 && plan?.Losses?.length > 0)
        return ask({ title: `Deploy ${file.name}?`, action: 'Deploy', name: file.name, fields: () => lossList(plan), same, run, done: message });
    if (removed.length === 0)
        return work(file, () => run().then(() => done(message, same)));
    return ask({
        title: `Deploy ${file.name} and remove ${count(removed.length, 'object')}?`, action: 'Deploy and remove', same, run, done: message,
        text: `This removes ${removed.map(change => `${change.Kind} ${change.Name}`).join(', ')}.`,
        fields: () => lossList(plan),
        name: removed.length === 1 ? removed[0].Name : file.name,
    });
}
