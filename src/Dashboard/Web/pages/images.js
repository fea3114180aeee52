// The images of all nodes: where they are, what they take, who uses them, and what may go.
import { post, remove } from '../lib/api.js';
import { live } from '../lib/live.js';
import { servicePath } from '../lib/paths.js';
import { mayAdminister } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { namesImage, usersOfImage } from '../lib/storage.js';
import { h } from '../lib/view.js';
import { count, short, size } from '../lib/words.js';
import { command } from '../parts/command.js';
import { ask } from '../parts/dialog.js';
import { button, card, head, nodeLink } from '../parts/layout.js';
import { missingNodes, stored, usedBy } from '../parts/storage.js';
import { table } from '../parts/table.js';
import { time } from '../parts/time.js';
import { users } from '../parts/users.js';

export const title = 'Images';

const nameOf = image => image.RepoTags?.find(tag => tag !== '<none>:<none>') ?? image.RepoDigests?.[0]?.split('@')[0]
    ?? short(image.Id.replace('sha256:', ''));
const ownSize = image => Math.max(0, image.Size - Math.max(0, image.SharedSize ?? 0));

/** Every image once, with the nodes that have it: { image, isHere, nodes: [{ id, node, users }] }. */
function everywhere({ here, others }) {
    const rows = new Map(here.images.map(image =>
        [image.Id, { image, isHere: true, nodes: [{ id: here.id, node: here.node, users: 0 }] }]));
    for (const { id, node, images } of others)
        for (const image of images) {
            if (!rows.has(image.Id))
                rows.set(image.Id, { image, isHere: false, nodes: [] });
            rows.get(image.Id).nodes.push({ id, node, users: image.Containers });
        }
    return [...rows.values()];
}

/** A prune keeps the images of services on every node, also those of their previous versions. */
const servicesOf = image => [...live.services.values()]
    .filter(({ Spec: spec, PreviousSpec: previous }) => [spec, previous].some(one => one && namesImage(one.TaskTemplate, image)));

const unusedOf = node => node.images.filter(image => image.Containers === 0 && servicesOf(image).length === 0);

const totalOf = images => images.reduce((sum, image) => sum + ownSize(image), 0);

export function open(view) {
    const found = stored(view, ['image', 'container']);
    view.show(() => {
        if (!found.here)
            return [head({ title }), h('p.empty', view.problem || 'Loading…')];
        const rows = everywhere(found);
        return [
            head({ title, about: `${count(rows.length, 'image')}. Each node downloads an image when it needs it.` }),
            table('images', rows, columns(found), { key: ({ image }) => image.Id, label: 'Images', empty: 'There are no images.' }),
            card('Unused images by node', null, unusedByNode(found), missingNodes(found)),
        ];
    });
}

/** The dashboard can remove images only on the node that it is connected to. */
const unusedByNode = ({ here, others }) => table('unused images', [here, ...others].filter(node => !node.problem)
    .map(node => ({ ...node, isHere: node === here, unused: unusedOf(node) })), [
    { name: 'Node', by: node => node.node, show: node => node.id ? nodeLink(node.id, node.node) : node.node },
    { name: 'Unused', class: 'end', show: node => `${node.unused.length} of ${node.images.length}` },
    { name: 'Size', class: 'end', by: node => -totalOf(node.unused), show: node => size(totalOf(node.unused)) },
    mayAdminister() && {
        name: 'Actions', isPlain: true, class: 'wide', show: node => node.unused.length > 0 && (node.isHere
            ? button('Remove unused images', () => prune(node.unused, node.node), 'risky')
            : command(`orch -H ssh://${quote(node.node)} image prune --all`)),
    },
], { key: node => node.node, label: 'Unused images by node' });

const columns = ({ here, others }) => [
    {
        name: 'Image', by: ({ image }) => nameOf(image),
        show: ({ image }) => h('span', { title: image.Id }, nameOf(image), otherTags(image) && h('small', otherTags(image))),
    },
    { name: 'Size', class: 'end', by: ({ image }) => image.Size, show: ({ image }) => size(image.Size) },
    { name: 'Unique size', class: 'end', by: ({ image }) => ownSize(image), show: ({ image }) => size(ownSize(image)) },
    others.length > 0 && {
        name: 'Nodes', by: ({ nodes }) => -nodes.length,
        show: ({ nodes }) => users(nodes.map(({ id, node }) => ({ name: node, href: `/nodes/${id}` }))),
    },
    {
        name: 'Used by',
        by: ({ image, nodes }) => -nodes.reduce((sum, node) => sum + node.users, usersOfImage(image, here.containers).length),
        show: ({ image, nodes }) => usersOfImage(image, here.containers).length > 0 || nodes.some(node => node.users > 0)
            ? usedBy(usersOfImage(image, here.containers), nodes)
            : users(servicesOf(image).map(({ Spec: { Name: name } }) => ({ name, href: servicePath(name) }))),
    },
    {
        name: 'Created', by: ({ image }) => -image.Created,
        show: ({ image }) => image.Created > 0 ? time(new Date(image.Created * 1000).toISOString()) : h('span.soft', 'unknown'),
    },
    mayAdminister() && {
        name: 'Actions', isPlain: true, class: 'end',
        show: ({ image, isHere }) => isHere && usersOfImage(image, here.containers).length + servicesOf(image).length === 0
            && h('button.risky', { 'aria-label': `Remove ${nameOf(image)}`, onclick: () => removeImage(image) }, 'Remove'),
    },
];

const otherTags = image => (image.RepoTags ?? []).filter(tag => tag !== nameOf(image)).join(', ');

function removeImage(image) {
    const hasSeveralTags = image.RepoTags?.length > 1;
    const reference = hasSeveralTags ? image.Id : nameOf(image).split('/').map(encodeURIComponent).join('/');
    ask({
        title: `Remove the image ${nameOf(image)}?`, text: `No container on this node uses it. This frees ${size(ownSize(image))}.`,
        name: nameOf(image), action: 'Remove',
        same: hasSeveralTags ? `orch image rm --force ${quote(short(image.Id.replace('sha256:', '')))}`
            : `orch image rm ${quote(nameOf(image))}`,
        done: `The image ${nameOf(image)} was removed`,
        run: () => remove(`/images/${reference}`, { query: { force: hasSeveralTags ? 1 : null } }),
    });
}

const prune = (unused, node) => ask({
    title: `Remove ${count(unused.length, 'unused image')} on ${node}?`, name: count(unused.length, 'image'), action: 'Remove',
    text: `This frees about ${size(totalOf(unused))}: ${unused.map(nameOf).join(', ')}. Images that are not in a registry are lost.`,
    note: live.isKnown && 'An image is kept if a rollback to an older version of a service or stack needs it.',
    same: 'orch image prune --all', done: 'The unused images were removed',
    run: () => post('/images/prune', undefined, { query: { filters: { dangling: ['false'] } } }),
});
