// The page that asks for a token or the password, or sends the person to the cluster's provider. The server responds with a cookie, and
// then shows the page that the user asked for.
import { open } from './lib/api.js';

const problem = document.querySelector('#problem');
const providers = document.querySelector('#providers');

/** The login that this tab has begun at the provider. */
const startKey = 'orch-login';

async function attempt(action) {
    problem.textContent = '';
    try {
        await action();
    } catch (failure) {
        problem.textContent = failure.message;
    }
}

function offer(label, user) {
    const button = Object.assign(document.createElement('button'), { className: 'main', textContent: label });
    button.addEventListener('click', async () => {
        button.disabled = true;
        await attempt(() => begin(user));
        button.disabled = false;
    });
    providers.append(button);
    document.querySelector('form button').classList.remove('main');
}

async function begin(user) {
    const start = await (await open('POST', '/oidc/start', { body: {} })).json();
    sessionStorage.setItem(startKey, JSON.stringify({ state: start.State, verifier: start.Verifier, user, page: location.href }));
    location.assign(start.Url);
}

async function finish(reply) {
    const start = JSON.parse(sessionStorage.getItem(startKey));
    sessionStorage.removeItem(startKey);
    history.replaceState(null, '', start?.page ?? '/');
    if (!start || start.state !== reply.get('state'))
        throw new Error('This login was not begun in this tab. Log in again.');
    if (reply.has('error'))
        throw new Error(`The provider has refused the login: ${reply.get('error_description') ?? reply.get('error')}`);
    const body = { Code: reply.get('code'), Verifier: start.verifier, User: start.user };
    const result = await (await open('POST', '/oidc/session', { body })).json();
    if (result.User)
        location.reload();
    for (const user of result.Choices ?? [])
        offer(`Continue as ${user}`, user);
    return true;
}

document.querySelector('form').addEventListener('submit', event => {
    event.preventDefault();
    attempt(async () => {
        await open('POST', '/login', { body: document.querySelector('#password').value });
        location.reload();
    });
});

let isAnswered = false;
if (location.pathname === '/oidc/callback')
    await attempt(async () => isAnswered = await finish(new URLSearchParams(location.search)));
const provider = !isAnswered && await (await open('GET', '/oidc/provider')).json();
if (provider)
    offer(`Log in with ${provider}`);
