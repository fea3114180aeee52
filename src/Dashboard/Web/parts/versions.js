// The versions of a service or a stack, each with its author and its changes.
import { rollBackTo } from '../actions/rollback.js';
import { get } from '../lib/api.js';
import { poll } from '../lib/poll.js';
import { describeSetting } from '../lib/versions.js';
import { h } from '../lib/view.js';
import { changeList, settingList } from './difference.js';
import { dotted, errorNote, tag } from './layout.js';
import { time } from './time.js';

/**
 * Polls the history while the tab "versions" is open. `kind` is 'service' or 'stack'. Returns a function that draws it.
 * With a stack's `deploys`, a version has the steps of its deploy, and a deploy that has made no version is listed at its time.
 */
export function followVersions(view, kind, name, deploys) {
    const path = `/orch/${kind}s/${encodeURIComponent(name)}`;
    const history = poll(() => get(`${path}/history`, { signal: view.signal }),
        { every: 3_000, signal: view.signal, isWanted: () => view.query.get('show') === 'versions' });
    const item = (version, mayRollBack) => {
        const isCurrent = version === history.value.at(-1);
        const deploy = deploys?.list().find(one => one.Version === version.Number);
        return h('li', { key: version.Number },
            h('header',
                h('h2', `Version ${version.Number}`), isCurrent && h('span.tag.runs', 'current'),
                deploy ? deploys.state(deploy) : verdictOf(version), commitOf(version),
                h('span.soft', dotted([causeOf(version), version.By && ` by ${version.By}`], time(version.At))),
                !isCurrent && mayRollBack && h('button', {
                    'aria-label': `Roll back to version ${version.Number}`,
                    onclick: () => rollBackTo({ kind, name, path, history: history.value, number: version.Number }),
                }, 'Roll back')),
            version.Commit?.Subject && h('p', version.Commit.Subject),
            kind === 'stack' ? changeList(version.Changes ?? []) : settingList((version.Changes?.[0]?.Settings ?? []).map(describeSetting)),
            deploy && deploys.steps(deploy));
    };
    const items = mayRollBack => [
        ...history.value.toReversed().map(version => [version.At, item(version, mayRollBack)]),
        ...(deploys?.list() ?? []).filter(deploy => !history.value.some(version => version.Number === deploy.Version))
            .map(deploy => [deploy.StartedAt, deploys.item(deploy)]),
    ].sort(([a], [b]) => Date.parse(b) - Date.parse(a)).map(([, drawn]) => drawn);
    return mayRollBack => [
        errorNote(history.error),
        history.value === null && h('p.empty', 'Your role may not view the deploy history.'),
        history.value && h('ol.versions.card', items(mayRollBack)),
    ];
}

const verdictOf = ({ Verdict: verdict }) =>
    ['failed', 'unfinished'].includes(verdict) && tag({ word: verdict, tone: verdict === 'failed' ? 'fails' : 'waits' });

const commitOf = ({ Commit: commit }) => commit && h('code',
    { title: `Git commit ${commit.Id}${commit.IsDirty ? ', with uncommitted changes' : ''}` },
    commit.Id.slice(0, 8) + (commit.IsDirty ? '-dirty' : ''));

function causeOf({ Cause: cause, Kind: kind, RestoredNumber: restored }) {
    const target = restored ? ` to version ${restored}` : '';
    return { create: 'Created', rollback: `Rolled back${target}`, automatic_rollback: `Rolled back automatically${target}` }[cause]
        ?? { scaling: 'Scaled', restart: 'Restarted' }[kind] ?? 'Updated';
}
