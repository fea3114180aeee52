// Watched branches. src/Shared/Model/BuildWatch.cs describes the configs that hold them. A watch without an image deploys a folder.
import { get, post, put, remove } from '../lib/api.js';
import { forForm } from '../lib/flags.js';
import { poll } from '../lib/poll.js';
import { isRedacted, mayAdminister, mayReadCluster } from '../lib/session.js';
import { joinWords } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { capitalized } from '../lib/words.js';
import { act, ask, field } from './dialog.js';
import { facts } from './facts.js';
import { button, card, stackLink, tag } from './layout.js';
import { time } from './time.js';

const [namePrefix, labelPrefix] = ['watch-', 'orch.watch.'];

/** Polls the watches, in the order of their names. */
export const followWatches = (view, every = 2_000) => poll(async () => {
    const configs = await get('/configs', { query: { filters: { label: [`${labelPrefix}tag`] } }, signal: view.signal });
    return configs.filter(config => config.Spec.Name.startsWith(namePrefix)).map(watchOf).sort((a, b) => a.name.localeCompare(b.name));
}, { every, signal: view.signal, isWanted: mayReadCluster });

export const watchPath = name => `/orch/watches/${encodeURIComponent(name)}`;

/** The dialog for a watch that builds an image. `watch` is null for a new one, which must not take the name of one of `others`. */
export const editWatch = (watch, others = []) => ask({
    title: watch ? `Edit the watch ${watch.name}` : 'Watch a branch', action: 'Watch', isWide: true, done: ({ name }) => `Watching ${name}`,
    text: 'Every manager must be able to read the repository.',
    fields: () => [
        field('Repository, as URL#BRANCH:FOLDER', 'source', watch?.source ?? '', { required: true }),
        field('Name of the watch and of its stack', 'name', watch?.name ?? '', { required: true, readonly: Boolean(watch) }),
        field('Image', 'image', watch?.tag ?? '', { required: true }),
        field('Stack file to deploy after each build (optional)', 'file', watch?.stack ?? ''),
    ],
    same: ({ source, name, image, file }) => [
        watch && commandOf(image, 'rm', name),
        joinWords(['orch', 'build', 'watch', '--name', name, '--tag', image, ...file ? ['--stack', file] : [], source]),
    ].filter(Boolean).join(' && '),
    run: ({ source, name, image, file }) => {
        if (others.some(other => other.name === name.trim()))
            throw new Error(`The watch ${name} exists. Edit it, or choose another name.`);
        return put(watchPath(name.trim()), { Source: source.trim(), Tag: image.trim(), File: file.trim(), Push: watch?.push === 'true' });
    },
});

export const deploysStack = watch => !watch.tag || Boolean(watch.stack);

const decode = data => new TextDecoder().decode(Uint8Array.from(atob(data ?? ''), letter => letter.charCodeAt(0)));

function watchOf(config) {
    const labels = Object.entries(config.Spec.Labels).map(([name, value]) => [name.replace(labelPrefix, ''), value]);
    return {
        ...Object.fromEntries(labels), config, name: config.Spec.Name.slice(namePrefix.length),
        source: isRedacted() ? '' : decode(config.Spec.Data),
    };
}

function stateOf({ state, problem }) {
    if (problem || state?.includes('fail'))
        return { word: problem ? 'Cannot be read' : capitalized(state), tone: 'fails' };
    const isUnderWay = /^(waiting|building|deploying|$)/.test(state ?? '');
    return { word: capitalized(state || 'waiting'), tone: isUnderWay ? 'starts' : 'runs' };
}

export const hasFailed = watch => stateOf(watch).tone === 'fails';

/** The state of a stack whose watch has not made it yet. */
export const firstDeployOf = watch =>
    hasFailed(watch) ? { word: 'Not deployed', tone: 'fails' } : { word: 'No services yet', tone: 'starts' };

/** Stands beside the state of a stack, which runs an earlier commit. */
export const failedCommit = watch =>
    watch && hasFailed(watch) && tag({ word: watch.problem ? 'Branch not readable' : 'Commit failed', tone: 'fails' });

export function watchCard(watch, title, edit) {
    const actions = mayAdminister() && h('div.links', button('Edit', edit, 'quiet'),
        button(watch.tag ? 'Rebuild' : 'Deploy again', () => runWatch(watch), 'quiet'), button('Remove', () => end(watch), 'quiet'));
    return card(title, actions, facts([
        [watch.tag ? 'Last build' : 'Last deploy', [tag(stateOf(watch)), ' ', watch.at && time(watch.at)]],
        ['Commit', watch.commit && h('code', watch.commit.slice(0, 8))],
        ['Branch', watch.source && h('code', watch.source)], ['Image', watch.tag && h('code', watch.tag)],
        ['Deploys', deploysStack(watch) && [watch.stack ? h('code', watch.stack) : 'The folder', ' as ', stackLink(watch.name)]],
    ]), (watch.problem || watch.log) && h('div.body', watch.problem && h('p.away', watch.problem),
        actions && !watch.tag && hasFailed(watch)
            && h('p.note', 'To correct the watch, enter a variable or confirm a change, choose “Edit”.'),
        watch.log && h('pre.output', { tabindex: 0 }, watch.tag ? watch.log : forForm(watch.log))));
}

const commandOf = (image, verb, name) => joinWords(['orch', image ? 'build' : 'stack', 'watch', verb, name]);

export const runWatch = ({ name, config, tag: image }) => act(
    `${image ? 'Rebuild' : 'Deploy'} of ${name} requested`, commandOf(image, 'run', name), () => post(
        `/configs/${config.ID}/update`,
        { ...config.Spec, Labels: { ...config.Spec.Labels, [`${labelPrefix}commit`]: '', [`${labelPrefix}state`]: 'waiting' } },
        { query: { version: config.Version.Index } }));

const end = ({ name, config, tag: image }) => ask({
    title: `Stop watching ${name}?`, text: 'Its images and its stack are kept.', action: 'Remove',
    same: commandOf(image, 'rm', name), done: `${name} is no longer watched`, run: () => remove(`/configs/${config.ID}`),
});
