// The files of a container: browse, download, upload.
import { get, open } from '../lib/api.js';
import { poll } from '../lib/poll.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { size } from '../lib/words.js';
import { done, refused } from './message.js';
import { table } from './table.js';
import { time } from './time.js';

/** The node lists no more of one directory. */
const mostListed = 5_000;
const directory = 2 ** 31;
const interval = 5_000;

const pathOf = view => view.query.get('path') ?? '/';

/** Returns a function that draws the directory that the address names. It is read again while its tab is open. */
export function followFiles(view, container, isWanted) {
    const { signal } = view;
    const read = () => get(`/orch/containers/${container}/files`, { query: { path: pathOf(view) }, signal });
    const listing = poll(read, { every: interval, signal, isWanted, subject: () => pathOf(view) });
    return () => files(view, container, listing);
}

function files(view, container, listing) {
    const path = pathOf(view);
    const isRead = listing.subject === path;
    const problem = isRead && (listing.value === null ? 'Your role may not view these files.' : listing.error);
    const list = isRead && !problem && listing.value;
    const address = to => `${view.path}?show=files&path=${encodeURIComponent(to)}`;
    const full = name => `${path.replace(/\/$/, '')}/${name}`;
    const download = name => `/own/containers/${container}/file?path=${encodeURIComponent(full(name))}`;
    const isDirectory = file => file.mode >= directory;
    return h('div.files', {
        ondragover: event => event.preventDefault(),
        ondrop: event => {
            event.preventDefault();
            upload(container, path, [...event.dataTransfer.files], listing);
        },
    },
        h('div.bar', crumbs(path, address), h('label.button', 'Upload files', h('input', {
            type: 'file', multiple: true, class: 'unseen', onchange: event => upload(container, path, [...event.target.files], listing),
        }))),
        problem && h('p.problem', { role: 'alert' }, problem),
        !list ? !problem && h('p.empty', 'Reading the directory…') : table('files', list, [
            { name: 'Name', by: file => `${isDirectory(file) ? 0 : 1} ${file.name}`, show: file => [
                isDirectory(file) ? h('a', { href: address(file.linkTarget || full(file.name)) }, `${file.name}/`) : file.name,
                file.linkTarget && h('span.soft', ` → ${file.linkTarget}`),
            ] },
            {
                name: 'Size', class: 'end', by: file => isDirectory(file) ? -1 : file.size,
                show: file => isDirectory(file) ? '' : size(file.size),
            },
            { name: 'Modified', class: 'less', by: file => file.mtime, show: file => time(file.mtime) },
            {
                name: 'Download', isPlain: true, class: 'end',
                show: file => h('a', { href: download(file.name), download: '', 'aria-label': `Download ${file.name}` }, 'Download'),
            },
        ], { key: file => file.name, label: `Files in ${path}`, isCompact: true, empty: 'This directory is empty.' }),
        list?.length === mostListed && h('p.soft', `Only the first ${mostListed.toLocaleString('en')} are shown.`));
}

function crumbs(path, address) {
    const parts = path.split('/').filter(Boolean);
    return h('p.crumbs', h('a', { href: address('/'), 'aria-label': 'The root directory' }, '/'), parts.map((part, at) => [
        at > 0 && '/', h('a', { key: at, href: address(`/${parts.slice(0, at + 1).join('/')}`) }, part)]));
}

async function upload(container, path, chosen, listing) {
    for (const file of chosen) {
        const to = `${path.replace(/\/$/, '')}/${file.name}`;
        try {
            await open('PUT', `/own/containers/${container}/file`, { body: file, query: { path: to } });
            done(`${file.name} was uploaded to ${path}`, `orch cp ${quote(file.name)} ${quote(container.slice(0, 12))}:${quote(path)}`);
        } catch (failure) {
            refused(failure);
        }
    }
    listing.ask();
}
