// The recent builds, and the watched branches.
import { followBuilds } from '../lib/activity.js';
import { mayAdminister } from '../lib/session.js';
import { joinWords } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { ask, field } from '../parts/dialog.js';
import { button, card, errorNote, head } from '../parts/layout.js';
import { table } from '../parts/table.js';
import { time } from '../parts/time.js';
import { createWatch, followWatches, watchCard } from '../parts/watches.js';

const maxBuilds = 30;

export const title = 'Builds';

export function open(view) {
    const [watches, builds] = [followWatches(view), followBuilds(view, maxBuilds)];
    view.show(() => [
        head({
            title, about: 'A deploy builds the images in its stack file. The leader builds a watched branch when it has new commits.',
            actions: [mayAdminister() && button('Watch a branch', create)],
        }),
        errorNote(watches.error || builds.error),
        builds.value && card('Recent builds', null, buildTable(builds.value)),
        watches.value?.length === 0 && h('p.empty', 'No watched branches.'),
        watches.value?.map(watch => watchCard(watch)),
    ]);
}

const buildTable = builds => table('builds', builds, [
    { name: 'Image', show: ({ name }) => name ? h('code', name) : 'Unnamed' },
    { name: 'By', show: ({ by }) => by.replace(/^user:/, '') },
    { name: 'Started', class: 'end', show: ({ at }) => time(new Date(at).toISOString()) },
], { key: ({ at, name }) => `${at} ${name}`, label: 'Recent builds', empty: 'No builds recorded.' });

const create = () => ask({
    title: 'Watch a branch', action: 'Watch', isWide: true, done: ({ name }) => `Watching ${name}`,
    text: 'Every manager must be able to read the repository.',
    fields: () => [
        field('Repository, as URL#BRANCH:FOLDER', 'source', '', { required: true }),
        field('Name of the watch and of its stack', 'name', '', { required: true }),
        field('Image', 'image', '', { required: true }), field('Stack file to deploy after each build (optional)', 'file', ''),
    ],
    same: ({ source, name, image, file }) =>
        joinWords(['orch', 'build', 'watch', '--name', name, '--tag', image, ...file ? ['--stack', file] : [], source]),
    run: createWatch,
});
