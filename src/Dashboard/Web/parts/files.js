// The files of a container: browse, download, upload.
import { get, open } from '../lib/api.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { size } from '../lib/words.js';
import { done, refused } from './message.js';
import { table } from './table.js';
import { time } from './time.js';

/** The node lists no more of one directory. */
const mostListed = 5_000;
const directory = 2 ** 31;

const kept = new WeakMap(); // what each view knows, by path: a directory is asked for once

/** files(view, container): the address tells which directory is shown. */
export function files(view, container) {
    const path = view.query.get('path') ?? '/';
    const known = kept.get(view) ?? kept.set(view, new Map()).get(view);
    let state = known.get(path);
    if (!state) {
        known.set(path, state = { list: null, problem: '' });
        load(view, container, path, state);
    }
    const address = to => `${view.path}?show=files&path=${encodeURIComponent(to)}`;
    const full = name => `${path.replace(/\/$/, '')}/${name}`;
    const download = name => `/own/containers/${container}/file?path=${encodeURIComponent(full(name))}`;
    const isDirectory = file => file.mode >= directory;
    return h('div.files', {
        ondragover: event => event.preventDefault(),
        ondrop: event => {
            event.preventDefault();
            upload(view, container, path, [...event.dataTransfer.files], state);
        },
    },
        h('div.bar', crumbs(path, address), h('label.button', 'Upload files', h('input', {
            type: 'file', multiple: true, class: 'unseen', onchange: event => upload(view, container, path, [...event.target.files], state),
        }))),
        state.problem && h('p.problem', { role: 'alert' }, state.problem),
        !state.list ? !state.problem && h('p.empty', 'Reading the directory…') : table('files', state.list, [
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
        state.list?.length === mostListed && h('p.soft', `Only the first ${mostListed.toLocaleString('en')} are shown.`));
}

function crumbs(path, address) {
    const parts = path.split('/').filter(Boolean);
    return h('p.crumbs', h('a', { href: address('/'), 'aria-label': 'The root directory' }, '/'), parts.map((part, at) => [
        at > 0 && '/', h('a', { key: at, href: address(`/${parts.slice(0, at + 1).join('/')}`) }, part)]));
}

async function load(view, container, path, state) {
    try {
        state.list = await get(`/orch/containers/${container}/files`, { query: { path }, signal: view.signal });
        state.problem = '';
    } catch (failure) {
        if (view.signal.aborted)
            return;
        state.problem = failure.message;
    }
    view.refresh();
}

async function upload(view, container, path, chosen, state) {
    for (const file of chosen) {
        const to = `${path.replace(/\/$/, '')}/${file.name}`;
        try {
            await open('PUT', `/own/containers/${container}/file`, { body: file, query: { path: to } });
            done(`${file.name} was uploaded to ${path}`, `orch cp ${quote(file.name)} ${quote(container.slice(0, 12))}:${quote(path)}`);
        } catch (failure) {
            refused(failure);
        }
    }
    await load(view, container, path, state);
    if (!view.signal.aborted)
        view.refresh();
}
