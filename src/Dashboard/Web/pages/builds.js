// The recent builds, and the watched branches.
import { followBuilds } from '../lib/activity.js';
import { go } from '../lib/navigation.js';
import { stackPath } from '../lib/paths.js';
import { mayAdminister } from '../lib/session.js';
import { h } from '../lib/view.js';
import { button, card, errorNote, head } from '../parts/layout.js';
import { table } from '../parts/table.js';
import { time } from '../parts/time.js';
import { editWatch, followWatches, watchCard } from '../parts/watches.js';

const maxBuilds = 30;

export const title = 'Builds';

export function open(view) {
    const [watches, builds] = [followWatches(view), followBuilds(view, maxBuilds)];
    view.show(() => [
        head({
            title, about: 'A deploy builds the images in its stack file. The leader builds a watched branch when it has new commits.',
            actions: [mayAdminister() && button('Watch a branch', () => editWatch(null, watches.value ?? []))],
        }),
        errorNote(watches.error || builds.error),
        builds.value && card('Recent builds', null, buildTable(builds.value)),
        watches.value?.length === 0 && h('p.empty', 'No watched branches.'),
        watches.value?.map(watch => watchCard(watch, watch.name, () => edit(watch))),
    ]);
}

const edit = watch => watch.tag ? editWatch(watch) : go(`${stackPath(watch.name, 'git')}&edit=1`);

const buildTable = builds => table('builds', builds, [
    { name: 'Image', show: ({ name }) => name ? h('code', name) : 'Unnamed' },
    { name: 'By', show: ({ by }) => by.replace(/^user:/, '') },
    { name: 'Started', class: 'end', show: ({ at }) => time(new Date(at).toISOString()) },
], { key: ({ at, name }) => `${at} ${name}`, label: 'Recent builds', empty: 'No builds recorded.' });
