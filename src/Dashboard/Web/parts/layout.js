// The blocks of which pages are made.
import { go } from '../lib/navigation.js';
import { nodePath, servicePath, stackPath } from '../lib/paths.js';
import { nodeName } from '../lib/tasks.js';
import { h } from '../lib/view.js';

/** The top of a page. `parents` are [name, address] of the pages above it, and `actions` its buttons. */
export const head = ({ parents = [], title, state, about, actions = [] }) => h('header.head',
    h('div',
        parents.length > 0 && h('p.parents',
            parents.map(([name, href]) => [h('a', { href }, name), h('span', { 'aria-hidden': 'true' }, '/')])),
        h('div.title', h('h1', title), state && tag(state)),
        about && h('p.about', about)),
    actions.some(Boolean) && h('div.actions', actions));

/** A titled box. `aside` stands at the right of the title. */
export const card = (title, aside, ...content) =>
    h('section.card', { key: `card ${title}` }, h('header', h('h2', title), aside && h('div.aside', aside)), content);

/** A state in a word: { word, tone }. */
export const tag = ({ word, tone }) => h('span.tag.state', { class: tone }, word);

export const button = (label, onclick, kind = null) => h('button', { type: 'button', class: kind, onclick }, label);

export const errorNote = text => text && h('p.problem', { role: 'alert' }, text);

/** Parts with a dot between them. Empty ones are left out. */
export const dotted = (...parts) => parts.filter(Boolean).map((part, i) => [i > 0 && ' · ', part]);

export const serviceLink = (name, text = name) => h('a', { href: servicePath(name) }, text);
export const stackLink = name => name && h('a', { href: stackPath(name) }, name);
export const nodeLink = (id, name = nodeName(id)) => h('a', { href: nodePath(id) }, name);

/** tabs(view, [[name, label, draw], …]). The address names the open tab, so that a link leads to it. */
export function tabs(view, all) {
    const parts = all.filter(Boolean);
    const [open, , draw] = parts.find(([name]) => name === view.query.get('show')) ?? parts[0];
    return [
        h('div.tabs', { key: 'tabs', role: 'tablist', 'aria-label': 'Sections', onkeydown: move }, parts.map(([name, label]) => h('a', {
            key: name, href: `${view.path}?show=${name}`, role: 'tab', id: `tab-${name}`, 'aria-controls': 'part',
            'aria-selected': String(name === open), tabindex: name === open ? 0 : -1,
        }, label))),
        h('div.rows', { id: 'part', key: `part ${open}`, role: 'tabpanel', 'aria-labelledby': `tab-${open}` }, draw()),
    ];
}

function move(event) {
    const next = event.target[{ ArrowRight: 'nextElementSibling', ArrowLeft: 'previousElementSibling' }[event.key]];
    if (next) {
        go(next.getAttribute('href'));
        next.focus();
    }
}
