// Secrets and configs: files that the managers keep and give to the tasks that need them. The data of secrets is never shown.
import { get, post, remove } from '../lib/api.js';
import { followed } from '../lib/events.js';
import { live } from '../lib/live.js';
import { session } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { stackOf } from '../lib/stacks.js';
import { h } from '../lib/view.js';
import { count, size, time } from '../lib/words.js';
import { ask } from '../parts/dialog.js';
import { table } from '../parts/table.js';
import { users } from '../parts/users.js';

const kinds = {
    '/secrets': { noun: 'secret', title: 'Secrets', member: 'Secrets', id: 'SecretID', about: 'A secret is a file that only the tasks which need it can read. Nobody can read it here, not even you.' },
    '/configs': { noun: 'config', title: 'Configs', member: 'Configs', id: 'ConfigID', about: 'A config is a file that tasks find in their containers.' },
};

export const title = view => kinds[view.path].title;

export function open(view) {
    const kind = kinds[view.path];
    const page = { all: null, shown: '' };
    followed(view, [kind.noun], async () => page.all = await get(view.path, { signal: view.signal }));
    view.show(() => [
        h('header.head', h('div', h('h1', kind.title), h('p', page.all ? `${count(page.all.length, kind.noun)}. ${kind.about}` : kind.about)),
            !session.readOnly && page.all && h('div.actions', h('button', { onclick: () => create(kind, view.path) }, `New ${kind.noun}`))),
        view.problem && h('p.problem', { role: 'alert' }, view.problem),
        page.all && table(kind.member, page.all, columns(kind, view, page), { key: one => one.ID, label: kind.title, empty: `There are no ${kind.noun}s.` }),
    ]);
}

const servicesWith = (kind, one) => [...live.services.values()].filter(service => (service.Spec.TaskTemplate.ContainerSpec?.[kind.member] ?? []).some(use => use[kind.id] === one.ID));

const columns = (kind, view, page) => [
    { name: 'Name', by: one => one.Spec.Name, show: one => h('div', one.Spec.Name, kind.noun === 'config' && page.shown === one.ID && h('pre.content', { tabindex: 0, role: 'region', 'aria-label': `Content of ${one.Spec.Name}` }, contentOf(one))) },
    { name: 'Used by', by: one => -servicesWith(kind, one).length, show: one => users(servicesWith(kind, one).map(service => ({ name: service.Spec.Name, href: `/services/${encodeURIComponent(service.Spec.Name)}` }))) },
    kind.noun === 'config' && { name: 'Size', class: 'end', by: bytesOf, show: one => size(bytesOf(one)) },
    { name: 'Stack', by: one => stackOf(one.Spec.Labels), show: one => stackOf(one.Spec.Labels) && h('a', { href: `/stacks/${encodeURIComponent(stackOf(one.Spec.Labels))}` }, stackOf(one.Spec.Labels)) },
    { name: 'Made', by: one => one.CreatedAt, show: one => time(one.CreatedAt) },
    { name: 'Actions', isPlain: true, class: 'end', show: one => h('div.actions',
        kind.noun === 'config' && h('button', { 'aria-expanded': String(page.shown === one.ID), onclick: () => {
            page.shown = page.shown === one.ID ? '' : one.ID;
            view.refresh();
        } }, page.shown === one.ID ? 'Hide' : 'Show'),
        !session.readOnly && servicesWith(kind, one).length === 0 && h('button', { 'aria-label': `Remove ${one.Spec.Name}`, onclick: () => removeOne(kind, one, view.path) }, 'Remove')) },
].filter(Boolean);

const bytesOf = one => Math.floor((one.Spec.Data ?? '').replace(/=+$/, '').length * 3 / 4);

/** A config may hold anything: what is not text is not shown as text. */
function contentOf(one) {
    const bytes = Uint8Array.from(atob(one.Spec.Data ?? ''), letter => letter.charCodeAt(0));
    try {
        return new TextDecoder('utf-8', { fatal: true }).decode(bytes) || 'It is empty.';
    } catch {
        return 'It is not a text.';
    }
}

const inBase64 = text => btoa(Array.from(new TextEncoder().encode(text), byte => String.fromCharCode(byte)).join(''));

const create = (kind, path) => ask({
    title: `New ${kind.noun}`, text: 'It cannot be changed later, only replaced by another one.', action: 'Create',
    fields: () => [
        h('label', 'Name', h('input', { name: 'title', required: true, autocomplete: 'off', spellcheck: 'false', pattern: '[A-Za-z0-9]([A-Za-z0-9_.\\-]*[A-Za-z0-9])?', title: 'Letters, digits, “.”, “_” and “-”, beginning and ending with a letter or digit' })),
        h('label', 'Content', kind.noun === 'secret'
            ? h('input', { name: 'data', type: 'password', required: true, autocomplete: 'off' })
            : h('textarea', { name: 'data', rows: 8, spellcheck: 'false' })),
    ],
    same: ({ title: name = '' }) => `orch ${quote(kind.noun)} create ${quote(name || 'NAME')} FILE`, done: ({ title: name }) => `The ${kind.noun} ${name} is created`,
    run: ({ title: name, data }) => post(`${path}/create`, { Name: name, Data: inBase64(data.replaceAll('\r\n', '\n')) }),
});

const removeOne = (kind, one, path) => ask({
    title: `Remove the ${kind.noun} ${one.Spec.Name}?`, text: kind.noun === 'secret' ? 'Its data is lost for good: nobody can read it before.' : 'No service uses it.',
    name: one.Spec.Name, action: 'Remove', same: `orch ${quote(kind.noun)} rm ${quote(one.Spec.Name)}`, done: `The ${kind.noun} ${one.Spec.Name} is removed`,
    run: () => remove(`${path}/${one.ID}`),
});
