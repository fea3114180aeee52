// The cluster's users, for an admin.
import { changeUser, createUser, endLogins, removeUser, replaceToken, usesOidc } from '../actions/user.js';
import { get, open as send } from '../lib/api.js';
import { poll } from '../lib/poll.js';
import { mayAdminister, session } from '../lib/session.js';
import { h } from '../lib/view.js';
import { memory } from '../lib/words.js';
import { button, errorNote, head, tag } from '../parts/layout.js';
import { table } from '../parts/table.js';
import { time } from '../parts/time.js';
import { waiting } from '../parts/waiting.js';

export const title = 'Users';

/** A new token for the session's own user would end the session before the user has copied that token. */
const actionsOf = ({ Spec: spec }) => [
    ['Change', changeUser],
    usesOidc(spec) ? ['End logins', endLogins] : !(session.hasLogin && spec.Name === session.user) && ['New token', replaceToken],
    ['Remove', removeUser],
].filter(Boolean);

const login = ({ Spec: { Oidc: address, OidcGroup: group } }) => [address, group && `group ${group}`].filter(Boolean).join(', ');

function expiry({ Spec: { ExpiresAt: end } }) {
    if (!end)
        return h('span.soft', 'never');
    return Date.parse(end) <= Date.now() ? tag({ word: 'Expired', tone: 'fails' }) : time(end);
}

const resources = [
    ['memory', 'MemoryBytes', memory], ['cpus', 'NanoCPUs', nano => nano / 1e9], ['replicas', 'Replicas', String],
    ['disk', 'DiskBytes', memory],
];

function quota({ Spec: { Quota: limits }, QuotaUse: use }) {
    if (!limits)
        return h('span.soft', 'none');
    const note = (name, services) => services?.length > 0 && h('small', `${name}: ${services.join(', ')}`);
    return [
        resources.filter(([, key]) => limits[key]).map(([name, key, show]) =>
            h('div', `${name} ${show(use?.Total?.[key] ?? 0)} of ${show(limits[key])}`)),
        note('without limits', use?.UnlimitedServices), note('paused', use?.PausedServices),
    ];
}

const columns = hasProvider => [
    { name: 'User', by: user => user.Spec.Name, show: user => [h('b', user.Spec.Name), login(user) && h('small', login(user))] },
    { name: 'Role', by: user => user.Spec.Role ?? 'viewer', show: user => user.Spec.Role ?? 'viewer' },
    { name: 'Stacks', show: ({ Spec: spec }) => [spec.Stacks?.join(', '), spec.Grants?.length > 0 && h('small', spec.Grants.join(', '))] },
    { name: 'Quota', show: quota },
    { name: 'Expires', show: expiry },
    { name: 'Last use', show: ({ LastUse: use }) => use ? [time(use.At), h('small', `from ${use.Address}`)] : h('span.soft', 'never') },
    {
        name: 'Actions', isPlain: true, class: 'end',
        show: user => h('div.links', actionsOf(user).map(([label, run]) =>
            h('button.quiet', { 'aria-label': `${label}: ${user.Spec.Name}`, onclick: () => run(user, hasProvider) }, label))),
    },
];

export function open(view) {
    const users = poll(() => get('/orch/users', { signal: view.signal }), { every: 5_000, signal: view.signal, isWanted: mayAdminister });
    const provider = poll(async () => (await send('GET', '/oidc/provider', { signal: view.signal })).json(),
        { every: 60_000, signal: view.signal, isWanted: mayAdminister });
    view.show(() => waiting() ?? [
        head({
            title, about: 'Each colleague and each CI job gets a user with a role.',
            actions: [mayAdminister() && button('New user', () => createUser(Boolean(provider.value)), 'main')],
        }),
        errorNote(users.error),
        !mayAdminister() && h('p.empty', 'You cannot manage users from this dashboard.'),
        users.value && table('users', users.value, columns(Boolean(provider.value)),
            { key: user => user.ID, label: 'Users', empty: 'There are no users yet.' }),
    ]);
}
