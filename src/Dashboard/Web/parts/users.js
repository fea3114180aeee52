// Who uses an object: the first names, and how many more there are.
import { containerName, containerPage } from '../lib/storage.js';
import { h } from '../lib/view.js';

const mostShown = 4;

/** users([{ name, href }]) */
export const users = all => all.length === 0 ? h('span.soft', 'unused') : h('ul.names',
    all.slice(0, mostShown).map(({ name, href }) => h('li', { key: name + href }, href ? h('a', { href }, name) : name)),
    all.length > mostShown && h('li.soft', `and ${all.length - mostShown} more`));

/** A task that was replaced has the name of the one after it: the newest container is shown for both. */
export const containerUsers = (containers, others = []) => users([...new Map([...containers].sort((a, b) => a.Created - b.Created)
    .map(container => [containerName(container), { name: containerName(container), href: containerPage(container) }])).values(),
    ...others]);
