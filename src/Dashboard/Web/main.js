// The dashboard: one document, whose address names the page.
//
// To add a page:
//   1. Write pages/NAME.js. It exports `title` and `open(view)`. `open` calls view.show(draw) once: `draw` returns what the page shows now,
//      made with h() from lib/view.js, and is called again after every change of the cluster and after view.refresh().
//   2. Add it to `pages` below, with its address. A part like :id is in view.params. Its module is loaded when somebody opens it.
//   3. If people look for it in the list on the left, add it to `places` in parts/frame.js.
//   4. Calls of the Engine API go through lib/api.js: get() and the like, and follow() for an answer that goes on. The server passes on those
//      in src/Dashboard/AllowedCalls.cs only.
//
// Live objects are in lib/live.js: nodes, services and tasks. Others (containers, networks…) are asked for by followed() of lib/events.js,
// which asks again after every change. What all pages share is in parts/: table, tile, dialog, message, command.
import { drawFrame } from './parts/frame.js';
import { changed, follow, onChange } from './lib/live.js';
import { go } from './lib/navigation.js';
import { followTroubles } from './lib/problems.js';
import { loadSession } from './lib/session.js';
import { h } from './lib/view.js';

const pages = {
    '/': () => import('./pages/cluster.js'),
    '/services': () => import('./pages/services.js'),
    '/services/:id': () => import('./pages/service.js'),
    '/tasks/:id': () => import('./pages/task.js'),
    '/nodes/:id': () => import('./pages/node.js'),
    '/stacks': () => import('./pages/stacks.js'),
    '/stacks/:id': () => import('./pages/stack.js'),
    '/deploy': () => import('./pages/stack.js'),
    '/routes': () => import('./pages/routes.js'),
    '/networks': () => import('./pages/networks.js'),
    '/images': () => import('./pages/images.js'),
    '/volumes': () => import('./pages/volumes.js'),
    '/secrets': () => import('./pages/payloads.js'),
    '/configs': () => import('./pages/payloads.js'),
    '/containers': () => import('./pages/containers.js'),
    '/containers/:id': () => import('./pages/container.js'),
};

let current = { draw: () => null };
let leave = new AbortController();

async function enter() {
    const path = location.pathname.replace(/(.)\/$/, '$1');
    if (path === current.view?.path) {
        current.view.query = new URLSearchParams(location.search); // another part of the same page
        changed();
        return;
    }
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
            return [load, Object.fromEntries(wanted.flatMap((part, i) => part.startsWith(':') ? [[part.slice(1), decodeURIComponent(given[i])]] : []))];
    }
    return [() => import('./pages/missing.js'), {}];
}

addEventListener('popstate', enter);
addEventListener('click', event => {
    const link = event.target.closest?.('a[href^="/"]');
    if (!link || event.defaultPrevented || event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey || link.target || link.hasAttribute('download'))
        return;
    event.preventDefault();
    go(link.getAttribute('href'));
});

if (new URLSearchParams(location.search).has('key'))
    history.replaceState(null, '', location.pathname); // it has been used, and belongs into no bookmark
onChange(() => drawFrame(current));
loadSession();
follow();
followTroubles();
enter();
