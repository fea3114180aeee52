// The search: opened by "/" on every page.
import { go } from '../lib/navigation.js';
import { readOthers, search } from '../lib/search.js';
import { draw, h } from '../lib/view.js';
import { icon } from './icon.js';

addEventListener('keydown', event => {
    const isTyping = event.target.closest?.('input, textarea, select, [contenteditable], .terminal');
    if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey || event.altKey || document.querySelector('dialog[open]'))
        return;
    event.preventDefault();
    openSearch();
});

/** For the menu, because not everybody knows the key. */
export const searchButton = () =>
    h('button.search-button', { type: 'button', onclick: openSearch, 'aria-keyshortcuts': '/', 'aria-label': 'Search' },
    icon('search'), h('span', 'Search'), h('kbd', { 'aria-hidden': 'true' }, '/'));

function openSearch() {
    const dialog = document.createElement('dialog');
    dialog.className = 'search';
    document.querySelector('.dialogs').append(dialog);
    const leaving = new AbortController();
    let [others, chosen, text] = [[], 0, ''];
    const open = one => {
        dialog.close();
        go(one.href);
    };
    const show = () => {
        const found = search(text, others);
        chosen = Math.max(0, Math.min(chosen, found.length - 1));
        draw(dialog,
            h('input', {
                type: 'search', role: 'combobox', 'aria-label': 'Search the cluster', placeholder: 'Search by name or ID',
                autocomplete: 'off', spellcheck: 'false',
                'aria-expanded': 'true', 'aria-controls': 'found', 'aria-activedescendant': found.length > 0 ? `found-${chosen}` : null,
                oninput: event => {
                    [text, chosen] = [event.target.value, 0];
                    show();
                },
                onkeydown: event => {
                    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
                    if (step) {
                        chosen = (chosen + step + found.length) % (found.length || 1);
                        show();
                        document.getElementById(`found-${chosen}`)?.scrollIntoView({ block: 'nearest' });
                    } else if (event.key === 'Enter' && found[chosen]) {
                        open(found[chosen]);
                    } else {
                        return;
                    }
                    event.preventDefault();
                },
            }),
            h('ul', { id: 'found', role: 'listbox', 'aria-label': 'Results' }, found.map((one, i) => h('li', {
                key: `${one.kind} ${one.name} ${one.href}`, id: `found-${i}`, role: 'option', 'aria-selected': String(i === chosen),
                onclick: () => open(one),
            }, one.name, h('span.soft', one.kind)))),
            found.length === 0 && h('p.soft', { role: 'status' }, `No results for “${text}”.`));
    };
    show();
    readOthers(leaving.signal).then(all => {
        others = all;
        show();
    });
    dialog.addEventListener('click', event => event.target === dialog && dialog.close());
    dialog.addEventListener('close', () => {
        leaving.abort();
        draw(dialog);
        dialog.remove();
    });
    dialog.showModal();
}
