// Secrets and configs: files that the managers keep and give to the tasks that need them. The data of secrets is never shown.
import { encodeData, replaceData } from '../actions/payload.js';
import { get, post, remove } from '../lib/api.js';
import { followed } from '../lib/events.js';
import { live } from '../lib/live.js';
import { routePath, servicePath, volumePath } from '../lib/paths.js';
import { isRedacted, mayAdminister, mayDeploy, mayReplace, ownStacks } from '../lib/session.js';
import { joinWords, quote } from '../lib/shell.js';
import { stackLabel, stackOf } from '../lib/stacks.js';
import { status } from '../lib/status.js';
import { h } from '../lib/view.js';
import { count, size } from '../lib/words.js';
import { ask, field } from '../parts/dialog.js';
import { button, errorNote, head, stackLink } from '../parts/layout.js';
import { table } from '../parts/table.js';
import { time } from '../parts/time.js';
import { users } from '../parts/users.js';

const kinds = {
    '/secrets': {
        noun: 'secret', title: 'Secrets', member: 'Secrets', id: 'SecretID',
        about: 'A secret is a file that only the tasks that use it can read. Its content is never shown here.',
    },
    '/configs': {
        noun: 'config', title: 'Configs', member: 'Configs', id: 'ConfigID',
        about: 'A config is a file that is mounted into a service’s containers.',
    },
};

export const title = view => kinds[view.path].title;

/** A deployer's secrets and configs belong to one of its stacks. */
const mayCreate = () => mayAdminister() || ownStacks().length > 0;

export function open(view) {
    const kind = kinds[view.path];
    const page = { all: null, shown: '' };
    followed(view, [kind.noun], async () => page.all = await get(view.path, { signal: view.signal }));
    view.show(() => [
        head({
            title: kind.title, about: page.all ? `${count(page.all.length, kind.noun)}. ${kind.about}` : kind.about,
            actions: [mayCreate() && page.all && button(`New ${kind.noun}`, () => create(kind, view.path), 'main')],
        }),
        errorNote(view.problem),
        page.all && table(kind.member, page.all, columns(kind, view, page),
            { key: one => one.ID, label: kind.title, empty: `There are no ${kind.noun}s.` }),
    ]);
}

/** Services mount secrets and configs. Routes and backups name secrets too. */
function usersOf(kind, { ID: id, Spec: { Name: name } }) {
    const services = [...live.services.values()]
        .filter(service => (service.Spec.TaskTemplate.ContainerSpec?.[kind.member] ?? []).some(use => use[kind.id] === id))
        .map(service => ({ name: service.Spec.Name, href: servicePath(service.Spec.Name) }));
    const opens = backup => backup?.Password === name || backup?.Env === name;
    return kind.noun === 'config' ? services : [
        ...services,
        ...(status.routes.value ?? []).filter(({ Route: route }) => [route.Certificate, route.Key, route.BasicAuth?.Secret].includes(name))
            .map(({ Route: route }) => ({ name: route.Host + (route.Path ?? ''), href: routePath(route.Host) })),
        ...(status.volumes.value ?? []).filter(({ Volume: volume }) => opens(volume.Policy?.Backup))
            .map(({ Volume: volume }) => ({ name: `backups of ${volume.Name}`, href: volumePath(volume.Name) })),
        ...opens(status.info.value?.Swarm?.Cluster?.Spec?.Backup) ? [{ name: 'backups of the cluster', href: '/volumes' }] : [],
    ];
}

const columns = (kind, view, page) => [
    {
        name: 'Name', by: one => one.Spec.Name, show: one => h('div', one.Spec.Name, kind.noun === 'config' && page.shown === one.ID
            && h('pre.content', { tabindex: 0, role: 'region', 'aria-label': `Content of ${one.Spec.Name}` }, contentOf(one))),
    },
    { name: 'Used by', by: one => -usersOf(kind, one).length, show: one => users(usersOf(kind, one)) },
    kind.noun === 'config' && !isRedacted()
        && { name: 'Size', class: 'end', by: bytesOf, show: one => one.Spec.Data && size(bytesOf(one)) },
    { name: 'Stack', by: one => stackOf(one.Spec.Labels), show: one => stackLink(stackOf(one.Spec.Labels)) },
    { name: 'Created', by: one => one.CreatedAt, show: one => time(one.CreatedAt) },
    { name: 'Actions', isPlain: true, class: 'end', show: one => actions(kind, view, page, one) },
];

function actions(kind, view, page, one) {
    const { Name: name, Labels: labels } = one.Spec;
    const isShown = page.shown === one.ID;
    const toggle = () => {
        page.shown = isShown ? '' : one.ID;
        view.refresh();
    };
    return h('div.actions',
        one.Spec.Data
            && h('button', { 'aria-expanded': String(isShown), onclick: toggle }, isShown ? 'Hide' : 'Show'),
        mayDeploy(stackOf(labels)) && [
            mayReplace(one) && h('button', { 'aria-label': `Replace ${name}`, onclick: () => replaceData(kind.noun, name) }, 'Replace'),
            usersOf(kind, one).length === 0
                && h('button.risky', { 'aria-label': `Remove ${name}`, onclick: () => removeOne(kind, one, view.path) }, 'Remove'),
        ]);
}

const bytesOf = one => Math.floor((one.Spec.Data ?? '').replace(/=+$/, '').length * 3 / 4);

/** A config may hold anything: what is not text is not shown as text. */
function contentOf(one) {
    const bytes = Uint8Array.from(atob(one.Spec.Data ?? ''), letter => letter.charCodeAt(0));
    try {
        return new TextDecoder('utf-8', { fatal: true }).decode(bytes) || 'The config is empty.';
    } catch {
        return 'Binary data cannot be shown.';
    }
}

const create = (kind, path) => ask({
    title: `New ${kind.noun}`, text: `Services refer to the ${kind.noun} by name.`, action: 'Create',
    note: !mayAdminister() && 'The name must begin with the stack’s name and “_”.',
    fields: () => [
        !mayAdminister() && h('label', 'Stack',
            h('select', { name: 'stack' }, ownStacks().map(stack => h('option', { value: stack }, stack)))),
        field('Name', 'title', '', {
            required: true, pattern: '[A-Za-z0-9]([A-Za-z0-9_.\\-]*[A-Za-z0-9])?',
            title: 'Letters, digits, “.”, “_” and “-”, beginning and ending with a letter or digit',
        }),
        h('label', 'Content', kind.noun === 'secret'
            ? h('input', { name: 'data', type: 'password', required: true, autocomplete: 'off' })
            : h('textarea', { name: 'data', rows: 8, spellcheck: 'false' })),
    ],
    same: ({ title: name, stack }) =>
        joinWords(['orch', kind.noun, 'create', ...stack ? ['--label', `${stackLabel}=${stack}`] : [], name || 'NAME', 'FILE']),
    done: ({ title: name }) => `The ${kind.noun} ${name} was created`,
    run: ({ title: name, data, stack }) =>
        post(`${path}/create`, { Name: name, Data: encodeData(data), Labels: stack && { [stackLabel]: stack } }),
});

const removeOne = (kind, one, path) => ask({
    title: `Remove the ${kind.noun} ${one.Spec.Name}?`, text: kind.noun === 'secret' ? 'This cannot be undone.' : 'No service uses it.',
    name: one.Spec.Name, action: 'Remove', same: `orch ${quote(kind.noun)} rm ${quote(one.Spec.Name)}`,
    done: `The ${kind.noun} ${one.Spec.Name} was removed`,
    run: () => remove(`${path}/${encodeURIComponent(one.Spec.Name)}`), // a replacement has changed the id, perhaps after this row was drawn
});
