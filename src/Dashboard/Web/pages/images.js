// The images of all nodes: where they are, what they take, who uses them, and what may go.
import { post, remove } from '../lib/api.js';
import { session } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { usersOfImage } from '../lib/storage.js';
import { h } from '../lib/view.js';
import { count, short, size, time } from '../lib/words.js';
import { ask } from '../parts/dialog.js';
import { counted, rooms, stored, usedBy } from '../parts/storage.js';
import { table } from '../parts/table.js';
import { users } from '../parts/users.js';

export const title = 'Images';

const nameOf = image => image.RepoTags?.find(tag => tag !== '<none>:<none>') ?? image.RepoDigests?.[0]?.split('@')[0] ?? short(image.Id.replace('sha256:', ''));
const ownSize = image => Math.max(0, image.Size - Math.max(0, image.SharedSize ?? 0));

/** Every image once, with the nodes that have it: { image, isHere, nodes: [{ id, node, users }] }. */
function everywhere({ here, others }) {
    const rows = new Map(here.images.map(image => [image.Id, { image, isHere: true, nodes: [{ id: here.id, node: here.node, users: 0 }] }]));
    for (const { id, node, images } of others)
        for (const image of images) {
            if (!rows.has(image.Id))
                rows.set(image.Id, { image, isHere: false, nodes: [] });
            rows.get(image.Id).nodes.push({ id, node, users: image.Containers });
        }
    return [...rows.values()];
}

export function open(view) {
    const found = stored(view, ['image', 'container']);
    view.show(() => {
        const { here } = found;
        if (!here)
            return [h('h1', 'Images'), view.problem ? h('p.problem', { role: 'alert' }, view.problem) : h('p.empty', 'Asking the node…')];
        const isUnused = image => image.Containers === 0;
        const unused = here.images.filter(isUnused);
        const frees = unused.reduce((sum, image) => sum + ownSize(image), 0);
        const rows = everywhere(found);
        return [
            h('header.head',
                h('div', h('h1', 'Images'), h('p', `${counted(rows.length, 'image', found)}. A node gets a copy of an image when it needs it.`)),
                !session.readOnly && unused.length > 0 && h('div.actions', h('button', { onclick: () => prune(unused, frees, here.node) }, `Remove the unused on ${here.node}${frees > 0 ? `, ${size(frees)}` : ''}`))),
            h('section', table('images', rows, columns(found), { key: ({ image }) => image.Id, label: 'Images', empty: 'There are no images.' })),
            rooms(found, 'image', node => node.images, isUnused, ownSize),
        ];
    });
}

const columns = ({ here, others }) => [
    { name: 'Name', by: ({ image }) => nameOf(image), show: ({ image }) => h('span', { title: image.Id }, nameOf(image), (image.RepoTags ?? []).length > 1 && h('span.soft', ` and ${image.RepoTags.length - 1} more`)) },
    { name: 'Size', class: 'end', by: ({ image }) => image.Size, show: ({ image }) => size(image.Size) },
    { name: 'Not shared', class: 'end', by: ({ image }) => ownSize(image), show: ({ image }) => h('span', { title: 'What removing it frees: other images do not use this part' }, size(ownSize(image))) },
    others.length > 0 && { name: 'On', by: ({ nodes }) => -nodes.length, show: ({ nodes }) => users(nodes.map(({ id, node }) => ({ name: node, href: `/nodes/${id}` }))) },
    { name: 'Used by', by: ({ image, nodes }) => -usersOfImage(image, here.containers).length - nodes.reduce((sum, node) => sum + node.users, 0), show: ({ image, nodes }) => usedBy(usersOfImage(image, here.containers), nodes) },
    { name: 'Made', by: ({ image }) => -image.Created, show: ({ image }) => image.Created > 0 ? time(new Date(image.Created * 1000).toISOString()) : h('span.soft', 'unknown') },
    !session.readOnly && { name: 'Actions', isPlain: true, class: 'end', show: ({ image, isHere }) => isHere && usersOfImage(image, here.containers).length === 0
        && h('button', { 'aria-label': `Remove ${nameOf(image)}`, onclick: () => removeImage(image) }, 'Remove') },
].filter(Boolean);

const removeImage = image => ask({
    title: `Remove the image ${nameOf(image)}?`, text: `No container here uses it. This frees ${size(ownSize(image))}.`, name: nameOf(image), action: 'Remove',
    same: `orch image rm ${quote(nameOf(image))}`, done: `The image ${nameOf(image)} is removed`,
    run: () => remove(`/images/${(image.RepoTags ?? []).length > 1 ? image.Id : nameOf(image).split('/').map(encodeURIComponent).join('/')}`, { query: { force: (image.RepoTags ?? []).length > 1 ? 1 : null } }),
});

const prune = (unused, frees, node) => ask({
    title: `Remove ${count(unused.length, 'unused image')} on ${node}?`, name: count(unused.length, 'image'), action: 'Remove',
    text: `This frees about ${size(frees)}: ${unused.map(nameOf).join(', ')}. Images that a registry has can be downloaded again; others are gone.`,
    same: 'orch image prune --all', done: 'The unused images are removed',
    run: () => post('/images/prune', undefined, { query: { filters: { dangling: ['false'] } } }),
});
