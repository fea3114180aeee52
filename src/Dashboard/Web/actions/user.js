// Creates, changes and removes users, and shows a new token once.
import { post, remove } from '../lib/api.js';
import { session } from '../lib/session.js';
import { joinWords, quote } from '../lib/shell.js';
import { draw, h, unmasked } from '../lib/view.js';
import { copyButton } from '../parts/command.js';
import { ask, field } from '../parts/dialog.js';

const roles = {
    viewer: 'viewer: reads, without secrets and variables', deployer: 'deployer: manages its own stacks', admin: 'admin: may do everything',
};
const lifetimes = { never: 'Never', '1d': 'In a day', '30d': 'In 30 days', '90d': 'In 90 days', '365d': 'In a year' };

const pathOf = name => `/orch/users/${encodeURIComponent(name)}`;
const stacksOf = ({ role, stacks = '' }) => role === 'deployer' ? stacks.split(/[\s,]+/).filter(Boolean) : [];
const flags = (name, values) => values.flatMap(value => [name, value]);
const expiryOf = text => text === 'never' ? undefined : new Date(Date.now() + parseInt(text) * 86_400_000).toISOString();
const ownNote = name => name === session.user && 'You are logged in as this user, so this may end your own access.';

const choice = (label, name, options, chosen, onchange) => h('label', { key: name }, label, h('select', { name, oninput: onchange },
    Object.entries(options).map(([value, text]) => h('option', { value, selected: value === chosen }, text))));

export const usesOidc = spec => Boolean(spec.Oidc || spec.OidcGroup);
const oidcOf = ({ oidc = '', group = '' }) => ({ Oidc: oidc.trim(), OidcGroup: group.trim() });

/** The flags for the address and the group that differ from those of the former spec. */
const oidcFlags = (values, former = {}) => [['--oidc', 'Oidc'], ['--oidc-group', 'OidcGroup']]
    .filter(([, key]) => oidcOf(values)[key] !== (former[key] ?? '')).flatMap(([flag, key]) => [flag, oidcOf(values)[key] || 'none']);

/** Returns a function that draws the fields. Only a deployer has stacks. */
function rights({ Role: initial = 'viewer', Stacks: stacks = [], Oidc: address = '', OidcGroup: group = '' }, expiries, hasProvider) {
    let role = initial;
    return () => [
        choice('Role', 'role', roles, initial, event => role = event.target.value),
        role === 'deployer' && h('div', { key: 'stacks' },
            field('Stacks', 'stacks', stacks.join(', '), { required: true, placeholder: 'shop, blog, pr-*' })),
        choice('Expires', 'expires', expiries, Object.keys(expiries)[0]),
        (hasProvider || address || group) && [
            h('div', { key: 'oidc' }, field('Single sign-on: a person’s address', 'oidc', address, { placeholder: 'ann@shop.example' })),
            h('div', { key: 'group' }, field('Or a group of the provider', 'group', group)),
        ],
    ];
}

export function createUser(hasProvider) {
    const fields = rights({}, lifetimes, hasProvider);
    ask({
        title: 'New user', action: 'Create', done: ({ user }) => `${user} was created`,
        text: `A user is a person or a CI job. It logs in with a token${hasProvider ? ', unless it has an address or a group' : ''}.`,
        fields: () => [field('Name', 'user', '', { required: true }), fields()],
        same: values => joinWords([
            'orch', 'user', 'create', '--role', values.role, ...flags('--stack', stacksOf(values)),
            ...values.expires === 'never' ? [] : ['--expires', values.expires], ...oidcFlags(values), values.user || 'NAME',
        ]),
        run: async values => {
            const spec = {
                Name: values.user, Role: values.role, Stacks: stacksOf(values), ExpiresAt: expiryOf(values.expires), ...oidcOf(values),
            };
            const credentials = await post('/orch/users/create', { Spec: spec });
            if (!usesOidc(spec))
                showToken(values.user, credentials);
        },
    });
}

function describeChange(spec, hasProvider) {
    if (usesOidc(spec))
        return 'Another address or group ends its logins.';
    return hasProvider ? 'The token stays the same, unless an address or a group replaces it.' : 'The token stays the same.';
}

/** A deployer keeps its grants and constraints. The other roles have none. */
export function changeUser({ Spec: spec, Version: version }, hasProvider) {
    const { Name: name, Stacks: former = [] } = spec;
    const removed = values => values.role === 'deployer' ? former.filter(stack => !stacksOf(values).includes(stack)) : [];
    ask({
        title: `Change ${name}`, action: 'Change', done: `${name} was changed`, note: ownNote(name),
        text: `${describeChange(spec, hasProvider)} The user’s open connections are closed.`,
        fields: rights(spec, { '': 'As before', ...lifetimes }, hasProvider),
        same: values => joinWords([
            'orch', 'user', 'update', '--role', values.role,
            ...flags('--stack-add', stacksOf(values).filter(stack => !former.includes(stack))), ...flags('--stack-rm', removed(values)),
            ...values.expires ? ['--expires', values.expires] : [], ...oidcFlags(values, spec), name,
        ]),
        run: values => post(`${pathOf(name)}/update`, {
            ...values.role === 'deployer' ? spec : { Name: name }, ...oidcOf(values),
            Role: values.role, Stacks: stacksOf(values), ExpiresAt: values.expires ? expiryOf(values.expires) : spec.ExpiresAt,
        }, { query: { version: version.Index } }),
    });
}

export const replaceToken = ({ Spec: { Name: name } }) => ask({
    title: `Replace the token of ${name}?`, text: 'The old token stops working at once.', action: 'Replace',
    same: `orch user rotate ${quote(name)}`, done: `${name} has a new token`,
    run: async () => showToken(name, await post(`${pathOf(name)}/rotate`, {})),
});

export const endLogins = ({ Spec: { Name: name } }) => ask({
    title: `End the logins of ${name}?`, text: 'They stop working at once. People can log in again.', note: ownNote(name),
    action: 'End logins', same: `orch user rotate ${quote(name)}`, done: `The logins of ${name} have ended`,
    run: () => post(`${pathOf(name)}/rotate`, {}),
});

export const removeUser = ({ Spec: { Name: name } }) => ask({
    title: `Remove ${name}?`, name, text: 'Its access ends at once. Its stacks keep running.', note: ownNote(name),
    action: 'Remove', same: `orch user rm ${quote(name)}`, done: `${name} was removed`, run: () => remove(pathOf(name)),
});

function showToken(name, { Token: token }) {
    const dialog = document.createElement('dialog');
    dialog.classList.add('wide', 'token');
    dialog.setAttribute('aria-labelledby', 'token');
    document.querySelector('.dialogs').append(dialog);
    draw(dialog, h('form', { method: 'dialog' },
        h('h2', { id: 'token' }, `The token of ${name}`),
        h('p', 'It is shown only once. It logs in to the managers’ dashboard, and orch reads it from the variable ORCH_TOKEN.'),
        h('div.command', h('code', unmasked(token)), copyButton(token, 'Copy the token')),
        h('div.buttons', h('button.main', 'Done'))));
    dialog.addEventListener('close', () => dialog.remove());
    dialog.showModal();
}
