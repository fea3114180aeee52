// What surrounds every page: the list of places, the page's title, and a sentence while the manager is away.
import { live } from '../lib/live.js';
import { session } from '../lib/session.js';
import { draw, h } from '../lib/view.js';
import { drawMessages } from './message.js';
import { searchButton } from './search.js';

/** `also` names the pages that one reaches from there. */
const places = [
    { address: '/', name: 'Cluster', also: ['/nodes'] },
    { address: '/services', name: 'Services', number: () => live.services.size, also: ['/tasks'] },
    { address: '/stacks', name: 'Stacks', also: ['/deploy'] },
    { address: '/containers', name: 'Containers' },
    { address: '/routes', name: 'Routes' },
    { address: '/networks', name: 'Networks' },
    { address: '/images', name: 'Images' },
    { address: '/volumes', name: 'Volumes' },
    { address: '/secrets', name: 'Secrets' },
    { address: '/configs', name: 'Configs' },
];

export function drawFrame(page) {
    const title = typeof page.view?.title === 'function' ? page.view.title(page.view) : page.view?.title;
    document.title = title ? `${title} · orch` : 'orch';
    draw(document.body,
        h('a.skip', { href: '#page' }, 'Skip to the page'),
        h('nav', { 'aria-label': 'Places' },
            h('a.brand', { href: '/', 'aria-label': 'orch: the cluster' }, h('img', { src: '/web/icon.svg', alt: '', width: 20, height: 20 }), 'orch'),
            searchButton(),
            h('ul', places.map(place => h('li', { key: place.address }, h('a', {
                href: place.address, 'aria-current': isHere(place) ? 'page' : null,
            }, place.name, place.number && live.isKnown && h('span.number', place.number()))))),
            h('p.about', h('span', { title: session.daemon }, session.daemon), session.readOnly && h('span.tag', 'read only'))),
        h('main', { id: 'page', tabindex: -1 },
            connection(),
            page.draw()),
        h('div.messages', { 'aria-live': 'polite' }, drawMessages()),
        h('div.dialogs', { own: () => null }));
}

const isHere = ({ address, also = [] }) =>
    location.pathname === address || [address, ...also].some(one => one !== '/' && location.pathname.startsWith(`${one}/`));

function connection() {
    if (live.state !== 'away' || (!live.isKnown && live.status === 503))
        return null; // a node without a cluster has pages of its own, and the others say so
    return h('p.away', { role: 'status' }, live.status === 401 || live.status === 0
        ? live.problem
        : [live.problem, live.isKnown ? ' This page shows the last known state, and goes on by itself.' : ' This page goes on by itself.']);
}
