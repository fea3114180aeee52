// The recent builds, and the watched branches. src/Shared/Model/BuildWatch.cs describes the configs that hold them.
import { encodeData } from '../actions/payload.js';
import { followBuilds } from '../lib/activity.js';
import { get, post, remove } from '../lib/api.js';
import { poll } from '../lib/poll.js';
import { isRedacted, mayAdminister } from '../lib/session.js';
import { joinWords, quote } from '../lib/shell.js';
import { stacks } from '../lib/stacks.js';
import { h } from '../lib/view.js';
import { capitalized } from '../lib/words.js';
import { act, ask, field } from '../parts/dialog.js';
import { facts } from '../parts/facts.js';
import { button, card, errorNote, head, stackLink, tag } from '../parts/layout.js';
import { table } from '../parts/table.js';
import { time } from '../parts/time.js';

const [namePrefix, labelPrefix] = ['watch-', 'orch.watch.'];
const maxBuilds = 30;

export const title = 'Builds';

export function open(view) {
    const query = { filters: { label: [`${labelPrefix}tag`] } };
    const configs = poll(() => get('/configs', { query, signal: view.signal }), { every: 2_000, signal: view.signal });
    const builds = followBuilds(view, maxBuilds);
    view.show(() => {
        const watches = configs.value?.filter(config => config.Spec.Name.startsWith(namePrefix)).map(watchOf);
        return [
            head({
                title, about: 'A deploy builds the images in its stack file. The leader builds a watched branch when it has new commits.',
                actions: [mayAdminister() && button('Watch a branch', create)],
            }),
            errorNote(configs.error ?? builds.error),
            builds.value && card('Recent builds', null, buildTable(builds.value)),
            watches?.length === 0 && h('p.empty', 'No watched branches.'),
            watches?.sort((a, b) => a.name.localeCompare(b.name)).map(watchCard),
        ];
    });
}

const buildTable = builds => table('builds', builds, [
    { name: 'Image', show: ({ name }) => name ? h('code', name) : 'Unnamed' },
    { name: 'By', show: ({ by }) => by.replace(/^user:/, '') },
    { name: 'Started', class: 'end', show: ({ at }) => time(new Date(at).toISOString()) },
], { key: ({ at, name }) => `${at} ${name}`, label: 'Recent builds', empty: 'No builds recorded.' });

const decode = data => new TextDecoder().decode(Uint8Array.from(atob(data ?? ''), letter => letter.charCodeAt(0)));

function watchOf(config) {
    const labels = Object.entries(config.Spec.Labels).map(([name, value]) => [name.replace(labelPrefix, ''), value]);
    return {
        ...Object.fromEntries(labels), config, name: config.Spec.Name.slice(namePrefix.length),
        source: isRedacted() ? '' : decode(config.Spec.Data),
    };
}

function stateOf({ state, problem, builder }) {
    if (problem || state?.includes('fail'))
        return { word: problem ? 'Cannot be read' : capitalized(state), tone: 'fails' };
    return { word: capitalized(state || 'waiting'), tone: builder || !state || state === 'waiting' ? 'starts' : 'runs' };
}

function watchCard(watch) {
    const actions = mayAdminister() && [button('Rebuild', () => run(watch), 'quiet'), button('Remove', () => end(watch), 'quiet')];
    return card(watch.name, actions, facts([
        ['Last build', [tag(stateOf(watch)), ' ', watch.at && time(watch.at)]], ['Commit', watch.commit && h('code', watch.commit.slice(0, 8))],
        ['Branch', watch.source && h('code', watch.source)], ['Image', h('code', watch.tag)],
        ['Deploys', watch.stack && [h('code', watch.stack), ' as ', stacks().has(watch.name) ? stackLink(watch.name) : watch.name]],
    ]), (watch.problem || watch.log) && h('div.body', watch.problem && h('p.away', watch.problem),
        watch.log && h('pre.output', { tabindex: 0 }, watch.log)));
}

const run = ({ name, config }) => act(`Rebuild of ${name} requested`, `orch build watch run ${quote(name)}`, () => post(
    `/configs/${config.ID}/update`,
    { ...config.Spec, Labels: { ...config.Spec.Labels, [`${labelPrefix}commit`]: '', [`${labelPrefix}state`]: 'waiting' } },
    { query: { version: config.Version.Index } }));

const end = ({ name, config }) => ask({
    title: `Stop watching ${name}?`, text: 'Its images and its stack are kept.', action: 'Remove',
    same: `orch build watch rm ${quote(name)}`, done: `${name} is no longer watched`, run: () => remove(`/configs/${config.ID}`),
});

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
    run: ({ source, name, image, file }) => post('/configs/create', {
        Name: namePrefix + name.trim(), Data: encodeData(source.trim()),
        Labels: { [`${labelPrefix}tag`]: image.trim(), [`${labelPrefix}stack`]: file.trim() },
    }),
});
