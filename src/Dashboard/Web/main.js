// The dashboard: one document, whose address names the page.
//
// To add a page:
//   1. Write pages/NAME.js. It exports `title` and `open(view)`. `open` calls view.show(draw) once: `draw` returns what the page shows now,
//      made with h() from lib/view.js, and is called again after every change of the cluster and after view.refresh().
//   2. Add it to `pages` below, with its address. A part like :id is in view.params. Its module is loaded when somebody opens it.
//   3. If people look for it in the menu, add it to `groups` in lib/menu.js.
//   4. Call the Engine API through lib/api.js. The server passes on only the calls in src/Dashboard/AllowedCalls.cs.
//
// Nodes, services and tasks are in lib/live.js, and routes, volumes and problems in lib/status.js. A page asks for anything else with
// poll() of lib/poll.js or followed() of lib/events.js. parts/ draws what pages share, and actions/ has the dialogs that make changes.
import { loadDrafts } from './lib/drafts.js';
import { changed, follow, live, onChange } from './lib/live.js';
import { go } from './lib/navigation.js';
import { describeRights, loadSession, session } from './lib/session.js';
import { h } from './lib/view.js';
import { drawFrame, drawTitle } from './parts/frame.js';

/** A tab in the background gets no frames to draw in, but its title has to show new problems. */
const hiddenTitleInterval = 5_000;

const pages = {
    '/': () => import('./pages/overview.js'),
    '/changes': () => import('./pages/changes.js'),
    '/services': () => import('./pages/services.js'),
    '/services/:id': () => import('./pages/service.js'),
    '/tasks/:id': () => import('./pages/task.js'),
    '/nodes': () => import('./pages/nodes.js'),
    '/nodes/:id': () => import('./pages/node.js'),
    '/stacks': () => import('./pages/stacks.js'),
    '/stacks/:id': () => import('./pages/stack.js'),
    '/deploy': () => import('./pages/deploy.js'),
    '/routes': () => import('./pages/routes.js'),
    '/routes/:id': () => import('./pages/route.js'),
    '/builds': () => import('./pages/builds.js'),
    '/networks': () => import('./pages/networks.js'),
    '/images': () => import('./pages/images.js'),
    '/volumes': () => import('./pages/volumes.js'),
    '/volumes/:id': () => import('./pages/volume.js'),
    '/secrets': () => import('./pages/payloads.js'),
    '/configs': () => import('./pages/payloads.js'),
    '/users': () => import('./pages/users.js'),
    '/containers': () => import('./pages/containers.js'),
    '/containers/:id': () => import('./pages/container.js'),
};

let current = { draw: () => null };
let leave = new AbortController();

/** Those with which the open page has asked for its data. */
let rights;

async function enter() {
    const path = location.pathname.replace(/(.)\/$/, '$1');
    if (path === current.view?.path && rights === describeRights()) {
        current.view.query = new URLSearchParams(location.search); // another part of the same page
        changed();
        return;
    }
    rights = describeRights();
    leave.abort();
    leave = new AbortController();
    const { signal } = leave;
    const [load, params] = find(path);
    const view = {
        signal, params, path,
        query: new URLSearchParams(location.search),
        title: '',
        show: draw => {
            current = { draw, view };
            changed();
        },
        refresh: changed,
    };
    try {
        const page = await load();
        if (signal.aborted)
            return;
        view.title = page.title;
        await page.open(view);
    } catch (failure) {
        if (!signal.aborted)
            view.show(() => h('p.problem', { role: 'alert' }, failure.message));
    }
    document.querySelector('main')?.focus({ preventScroll: true });
    scrollTo(0, 0);
}

function find(path) {
    const given = path.split('/');
    for (const [address, load] of Object.entries(pages)) {
        const wanted = address.split('/');
        if (wanted.length === given.length && wanted.every((part, i) => part.startsWith(':') || part === given[i]))
            return [load, Object.fromEntries(wanted.flatMap((part, i) => part.startsWith(':')
                ? [[part.slice(1), decodeURIComponent(given[i])]] : []))];
    }
    return [() => import('./pages/missing.js'), {}];
}

addEventListener('popstate', enter);
addEventListener('click', event => {
    const link = event.target.closest?.('a[href^="/"]');
    if (!link || event.defaultPrevented || event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey || link.target
        || link.hasAttribute('download'))
        return;
    event.preventDefault();
    go(link.getAttribute('href'));
});

if (new URLSearchParams(location.search).has('key'))
    history.replaceState(null, '', location.pathname); // it has been used, and belongs into no bookmark
onChange(() => drawFrame(current));
// The session has ended, so the server responds with the login page. A page that never had access would only be loaded again and again.
onChange(() => live.status === 401 && live.isKnown && session.hasLogin && location.reload());
onChange(() => rights && rights !== describeRights() && enter());
setInterval(() => document.hidden && drawTitle(current), hiddenTitleInterval);
follow();
loadSession().then(loadDrafts).then(enter); // pages ask only for what the role may read
