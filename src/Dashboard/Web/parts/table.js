// A table that the user can sort. On narrow screens, each row becomes a block with the columns' names.
import { changed } from '../lib/live.js';
import { h } from '../lib/view.js';
import { compareNames } from '../lib/words.js';

const firstRows = 200;

const orders = new Map();
const unlimited = new Set();

/**
 * table('services', rows, [{ name: 'Name', show: row => …, by: row => row.Name }], { key: row => row.ID, empty: 'There are no services.' })
 *
 * `id` remembers the order while the dashboard is open. `by` returns a text or a number by which the column can be sorted. A column that
 * `isPlain` needs no visible name, and one that is false is left out. On narrow screens a table that `isCompact` stays a table, without its
 * columns of the class "less".
 */
export function table(id, rows, allColumns, { key, empty, label, isCompact }) {
    if (rows.length === 0)
        return h('p.empty', { key: `${id} empty` }, empty);
    const columns = allColumns.filter(Boolean);
    const order = orders.get(id) ?? { column: columns.findIndex(column => column.by), down: false };
    const by = columns[order.column]?.by;
    const sorted = by ? [...rows].sort((a, b) => compare(by(a), by(b)) * (order.down ? -1 : 1)) : rows;
    const shown = unlimited.has(id) ? sorted : sorted.slice(0, firstRows);
    const sort = at => () => {
        orders.set(id, { column: at, down: order.column === at && !order.down });
        changed();
    };
    const showAll = () => {
        unlimited.add(id);
        changed();
    };
    const heading = (column, at) => h('th',
        { scope: 'col', class: column.class, 'aria-sort': order.column === at && by ? (order.down ? 'descending' : 'ascending') : null },
        column.by ? h('button.sort', { type: 'button', onclick: sort(at) }, column.name)
        : column.isPlain ? h('span.unseen', column.name) : column.name);
    return h('div.table', { key: id },
        h('table', { class: isCompact ? 'compact' : null, 'aria-label': label ?? id },
            h('thead', h('tr', columns.map(heading))),
            h('tbody', shown.map(row => h('tr', { key: key(row) }, columns.map((column, at) =>
                h('td', { class: column.class, 'data-name': column.isPlain || at === 0 ? null : column.name }, column.show(row))))))),
        shown.length < rows.length && h('p.more', h('button.quiet', { onclick: showAll }, `Show all ${rows.length.toLocaleString('en')}`)));
}

const compare = (a, b) => typeof a === 'number' && typeof b === 'number' ? a - b : compareNames(String(a ?? ''), String(b ?? ''));

/** A field that narrows a list: { draw, matches }. A row matches if its texts contain every typed word. */
export function filter(label) {
    let words = [];
    const oninput = event => {
        words = event.target.value.toLowerCase().split(/\s+/);
        changed();
    };
    return {
        draw: () => h('input.filter', { key: 'filter', type: 'search', placeholder: label, 'aria-label': label, oninput }),
        matches: (...texts) => words.every(word => texts.some(text => text?.toLowerCase().includes(word))),
    };
}
