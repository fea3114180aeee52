// A stack: how its services do, and its file, to change and to deploy. Without a name in the address it is a new one.
import { open as send, remove } from '../lib/api.js';
import { changes } from '../lib/changes.js';
import { live } from '../lib/live.js';
import { go } from '../lib/navigation.js';
import { problems } from '../lib/problems.js';
import { session } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { runningOf, shortName, stacks } from '../lib/stacks.js';
import { slotsOf } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { command } from '../parts/command.js';
import { ask } from '../parts/dialog.js';
import { editor, goTo } from '../parts/editor.js';
import { done } from '../parts/message.js';
import { table } from '../parts/table.js';
import { tiles } from '../parts/tile.js';
import { waiting } from '../parts/waiting.js';

const field = 'stack-file';

const example = `services:
  web:
    image: nginx
    ports:
      - "8080:80"
    deploy:
      replicas: 2
`;

export const title = view => view.params.id ?? 'A new stack';

export async function open(view) {
    const isNew = !view.params.id;
    const file = { name: view.params.id ?? '', began: isNew ? example : null, text: isNew ? example : '', preview: null, problem: null, isBusy: false, prune: false, auth: false };
    const read = async () => {
        try {
            file.text = file.began = await (await send('GET', `/own/stacks/${encodeURIComponent(file.name)}/file`, { signal: view.signal })).text();
        } catch (failure) {
            file.problem = failure;
        }
        view.refresh();
    };
    view.show(() => waiting() ?? drawn());
    const drawn = () => {
        const services = stacks().get(file.name) ?? [];
        if (!isNew && services.length === 0 && file.problem?.status === 404)
            return [h('h1', file.name), h('p', 'There is no such stack. It may have been removed.'), !session.readOnly && h('p', h('a', { href: '/deploy' }, 'Deploy a new stack'))];
        return [
            isNew ? h('header.head', h('div', h('h1', 'A new stack'), h('p', 'Write or paste a Compose file. Nothing happens before you deploy it.'))) : head(file.name, services),
            !isNew && state(file.name, services),
            h('section', { 'aria-labelledby': 'file' }, h('h2', { id: 'file' }, 'File'), fileOf(view, file, isNew)),
        ];
    };
    if (!isNew)
        await read();
}

function head(name, services) {
    const [running, wanted] = runningOf(services);
    return h('header.head',
        h('div', h('h1', name), h('p', `${count(services.length, 'service')} · ${running} of ${count(wanted, 'task')} ${wanted === 1 ? 'runs' : 'run'}`)),
        !session.readOnly && h('div.actions', h('button', { onclick: () => removeStack(name, services) }, 'Remove')));
}

const columns = (stack, failing) => [
    { name: 'Service', by: service => service.Spec.Name, show: service => h('a', { href: `/services/${encodeURIComponent(service.Spec.Name)}` }, shortName(service.Spec.Name, stack)) },
    { name: 'Running', class: 'end', show: service => runningOf([service]).join(' of ') },
    { name: 'Tasks', class: 'wide', show: service => tiles(slotsOf(live.tasksOf(service.ID)), { small: true, label: `Tasks of ${service.Spec.Name}` }) },
    { name: 'State', show: service => stateOf(service, failing) },
];

/** In words: an update that goes on, or what fails. */
function stateOf(service, failing) {
    const found = failing.find(problem => problem.owner === service.ID);
    if (found)
        return h('span.tag.fails', found.reason);
    return { updating: h('span.tag.starts', 'is being updated'), rollback_started: h('span.tag.waits', 'returns to the version before') }[service.UpdateStatus?.State]
        ?? (runningOf([service])[0] < runningOf([service])[1] ? h('span.tag.starts', 'starts') : h('span.tag.runs', 'as wanted'));
}

const state = (name, services) => services.length > 0 && h('section', { 'aria-labelledby': 'services', 'aria-live': 'off' },
    h('h2', { id: 'services' }, 'Services'), table(`stack ${name}`, services, columns(name, problems()), { key: service => service.ID, label: `Services of ${name}`, empty: '' }));

function fileOf(view, file, isNew) {
    if (file.began === null)
        return file.problem ? h('p.problem', { role: 'alert' }, file.problem.message) : h('p.empty', 'Asking the manager…');
    if (session.readOnly)
        return isNew ? h('p.empty', 'This dashboard is read only, so it deploys nothing.') : h('pre.content', { tabindex: 0 }, file.began);
    const places = placesOf(file.problem);
    const check = () => act(view, file, async () => file.preview = await request(view, file, 'POST', '/preview').catch(unforeseen));
    return h('form.deploy', {
        onsubmit: event => {
            event.preventDefault();
            check();
        },
    },
        isNew && h('label.name', 'Name of the stack', h('input', {
            defaultValue: '', required: true, autocomplete: 'off', spellcheck: 'false', pattern: '[A-Za-z0-9][A-Za-z0-9_.\\-]*',
            title: 'Letters, digits, “.”, “_” and “-”, beginning with a letter or digit', oninput: event => {
                file.name = event.target.value;
                file.preview = null;
                view.refresh();
            },
        })),
        !isNew && h('p.soft', 'Made from what runs now: the cluster keeps no files. Secrets stay where they are, and their data is never shown.'),
        editor({
            id: field, text: file.began, label: 'Stack file', marks: places.map(place => place.line), ontext: text => {
                Object.assign(file, { text, preview: null });
                view.refresh();
            },
        }),
        h('div.options', option(view, file, 'prune', 'Remove services that the file no longer has'), option(view, file, 'auth', 'Give the nodes my logins for registries')),
        file.problem && problemOf(file.problem, places),
        h('div.actions', h('button', { class: file.preview ? '' : 'main', disabled: file.isBusy }, file.isBusy ? 'Working…' : 'Show what would change')),
        file.preview && previewOf(view, file, isNew));
}

/** A manager before release 0.6.0 cannot tell, but it can deploy. */
function unforeseen(failure) {
    if (!failure.isUnknownRoute)
        throw failure;
    return { isUnknown: true };
}

const option = (view, file, name, text) => h('label', h('input', {
    type: 'checkbox', checked: file[name], onchange: event => {
        Object.assign(file, { [name]: event.target.checked, preview: null });
        view.refresh();
    },
}), ` ${text}`);

const request = async (view, file, method, what) => (await send(method, `/own/stacks/${encodeURIComponent(file.name)}${what}`, {
    body: file.text, query: { prune: file.prune ? 1 : null, auth: file.auth ? 1 : null }, signal: view.signal,
})).json();

async function act(view, file, run) {
    Object.assign(file, { isBusy: true, problem: null });
    view.refresh();
    try {
        await run();
    } catch (failure) {
        if (view.signal.aborted)
            return;
        Object.assign(file, { problem: failure, preview: null });
    }
    file.isBusy = false;
    view.refresh();
}

const placesOf = problem => (problem?.problems ?? []).map(({ Where: where, Message: message }) => {
    const [, line, column] = /^stack\.yml:(\d+):(\d+)$/.exec(where) ?? [];
    return { line: Number(line), column: Number(column), where, message };
});

const problemOf = (problem, places) => h('div.problem', { role: 'alert' }, h('p', problem.message), places.length > 0 && h('ul', places.map(place => h('li',
    place.line ? h('button.quiet', { type: 'button', onclick: () => goTo(field, place.line, place.column) }, `Line ${place.line}, column ${place.column}`) : place.where,
    `: ${place.message}`))));

/** What a deploy of exactly this text does. */
function previewOf(view, file, isNew) {
    const { Changes: all = [], Warnings: warnings = [], Before: before, After: after, isUnknown } = file.preview;
    const changing = all.filter(change => change.Action !== 'unchanged');
    const gone = all.filter(change => change.Action === 'removed');
    const same = `orch stack deploy -c stack.yml --resolve-image changed${file.prune ? ' --prune' : ''}${file.auth ? ' --with-registry-auth' : ''} ${quote(file.name)}`;
    const told = `${file.name} is deployed. Its services show how it goes on.`;
    const deploy = async () => {
        await request(view, file, 'PUT', '');
        file.preview = null;
        isNew ? go(`/stacks/${encodeURIComponent(file.name)}`) : scrollTo({ top: 0 });
        view.refresh();
    };
    return h('section.sheet.preview', { 'aria-live': 'polite' },
        h('h3', isUnknown ? 'This manager has a release before 0.6.0, so it cannot tell what would change' : changing.length === 0 ? 'Nothing would change' : `${count(changing.length, 'thing')} would change`),
        h('ul.plain', changing.map(change => h('li', { key: change.Name }, h('span.tag', { class: { created: 'runs', removed: 'fails' }[change.Action] ?? 'starts' }, change.Action), ` ${change.Kind} `, h('b', change.Name),
            change.Action === 'updated' && fieldsOf(changes(find(before, change), find(after, change)))))),
        warnings.map(text => h('p', text)),
        (isUnknown || changing.length > 0) && [
            command(same),
            h('div.actions', h('button.main', { type: 'button', disabled: file.isBusy, onclick: () => gone.length === 0 ? act(view, file, () => deploy().then(() => done(told, same))) : ask({
                title: `Deploy ${file.name} and remove ${count(gone.length, 'thing')}?`, text: `This removes ${gone.map(change => `${change.Kind} ${change.Name}`).join(', ')}.`,
                name: gone.length === 1 ? gone[0].Name : file.name, action: 'Deploy and remove', same, run: deploy, done: told,
            }) }, 'Deploy')),
        ]);
}

const find = (spec, { Kind: kind, Name: name }) => spec?.[{ service: 'Services', network: 'Networks', config: 'Configs', secret: 'Secrets' }[kind]]?.find(one => one.Name === name);

const fieldsOf = found => found.length > 0 && h('dl.changes', found.map(({ field, before, after }) => h('div', { key: `${field} ${before} ${after}` }, h('dt', field),
    h('dd', before !== undefined && h('del', before), before !== undefined && after !== undefined && ' → ', after !== undefined && h('ins', after)))));

const removeStack = (name, services) => ask({
    title: `Remove ${name}?`, text: `This stops and removes ${count(services.length, 'service')}, and the networks, secrets and configs of the stack. Volumes stay.`,
    name, action: 'Remove', same: `orch stack rm ${quote(name)}`, done: `${name} is removed`,
    run: async () => {
        await remove(`/orch/stacks/${encodeURIComponent(name)}`);
        go('/stacks');
    },
});
