// The frame around every page: the menu, the title of the tab, and a sentence while the manager is away.
import { live } from '../lib/live.js';
import { menu, menuPath } from '../lib/menu.js';
import { needsPerson, pathOf } from '../lib/problems.js';
import { logOut, session } from '../lib/session.js';
import { problems, status } from '../lib/status.js';
import { draw, h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { icon } from './icon.js';
import { drawMessages, refused } from './message.js';
import { searchButton } from './search.js';

/** The entry of the menu for a path whose first part is not in it. */
const entries = { '': 'overview', tasks: 'services', deploy: 'stacks' };

/** The tab shows the number of problems, also while it is in the background. */
export function drawTitle(page, found = problems().filter(needsPerson)) {
    const title = typeof page.view?.title === 'function' ? page.view.title(page.view) : page.view?.title;
    document.title = `${found.length > 0 ? `(${found.length}) ` : ''}${title ? `${title} · ` : ''}orch`;
    const [link, file] = [document.querySelector('link[rel=icon]'), found.length > 0 || live.state === 'away' ? 'alert' : 'icon'];
    if (link.getAttribute('href') !== `/web/${file}.svg`)
        link.setAttribute('href', `/web/${file}.svg`);
}

export function drawFrame(page) {
    const found = problems().filter(needsPerson);
    drawTitle(page, found);
    draw(document.body,
        h('a.skip', { href: '#page' }, 'Skip to content'),
        h('nav', { 'aria-label': 'Menu' },
            h('a.brand', { href: '/' }, h('img', { src: '/web/icon.svg', alt: '', width: 28, height: 28 }),
                h('span', h('b', 'orch'), h('small', clusterName()))),
            searchButton(),
            h('div.menu', menu().map(([group, names]) =>
                [group && h('p', group), h('ul', names.map(name => entry(name, found)))])),
            h('p.session', { title: session.daemon },
                h('span', session.user && `${session.user} · ${session.role}`), session.readOnly && h('span.tag', 'read-only'),
                session.hasLogin && h('button.quiet', { onclick: () => logOut().catch(refused) }, 'Log out'),
                h('span.version', session.release && `Version ${session.release}`))),
        h('main', { id: 'page', tabindex: -1 }, connection(), page.draw()),
        h('div.messages', { 'aria-live': 'polite' }, drawMessages()),
        h('div.dialogs', { own: () => null }));
}

/** A cluster's name is "default" unless it was given one. */
function clusterName() {
    const { Name: host, Swarm: swarm } = status.info.value ?? {};
    const name = swarm?.Cluster?.Spec?.Name;
    if (name && name !== 'default')
        return name;
    return live.isKnown ? `Cluster of ${count(live.nodes.size, 'node')}` : host;
}

function entry(name, found) {
    const id = name.toLowerCase();
    const [, first] = location.pathname.split('/');
    const own = found.filter(problem => id === 'overview' || pathOf(problem).startsWith(`/${id}`));
    return h('li', { key: id },
        h('a', { href: menuPath(name), 'aria-current': (entries[first] ?? first) === id ? 'page' : null },
        icon(id), name,
        own.length > 0 && h('span.badge', { class: own[0].Severity }, own.length,
            h('span.unseen', own.length === 1 ? ' problem' : ' problems'))));
}

function connection() {
    if (live.state !== 'away' || (!live.isKnown && live.status === 503))
        return null; // a node without a cluster has pages of its own, and the others say so
    return h('p.away', { key: 'away', role: 'status' }, live.problem, ![0, 401, 403].includes(live.status)
        && (live.isKnown ? ' This page shows the last known state and reconnects automatically.' : ' This page reconnects automatically.'));
}
