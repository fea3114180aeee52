// The deploys of a stack, each with its steps. src/Shared/Model/Deploys.cs describes them.
import { get } from '../lib/api.js';
import { live } from '../lib/live.js';
import { poll } from '../lib/poll.js';
import { shortName } from '../lib/stacks.js';
import { h } from '../lib/view.js';
import { capitalized, count } from '../lib/words.js';
import { lastLines } from './lastlines.js';
import { dotted, serviceLink, tag } from './layout.js';
import { time } from './time.js';

const hasEnded = deploy => ['done', 'failed', 'rolled_back'].includes(deploy.State);

const hasSucceeded = deploy => deploy.State === (deploy.IsRollback ? 'rolled_back' : 'done');

const wordOf = state => state.replace('_', ' ');

/** Polls the deploys. `current()` draws the newest one unless it has succeeded; the others are for the list of versions. */
export function followDeploys(view, stack) {
    let isActive = false;
    const deploys = poll(async () => {
        const list = await get(`/orch/stacks/${encodeURIComponent(stack)}/deploys`, { signal: view.signal });
        isActive = list.length > 0 && !hasEnded(list[0]);
        return list;
    }, { every: () => isActive ? 500 : 2_000, signal: view.signal });
    const list = () => deploys.value ?? [];
    const item = deploy => h('li', { key: `deploy ${deploy.ID}` },
        h('header',
            h('h2', deploy.Version > 0 && `Version ${deploy.Version}: `, deploy.IsRollback ? 'Rollback' : 'Deploy'), tag(stateOf(deploy)),
            h('span.soft', dotted(deploy.By && `by ${deploy.By}`, time(deploy.StartedAt)))),
        steps(deploy, stack));
    return {
        list, item, state: deploy => tag(stateOf(deploy)), steps: deploy => steps(deploy, stack),
        current: () => list().length > 0 && !hasSucceeded(list()[0])
            && h('ol.versions.card', { key: 'deploys', 'aria-label': 'Deploys' }, item(list()[0])),
    };
}

function steps(deploy, stack) {
    const last = deploy.Steps.findLastIndex(step => step.StartedAt);
    return [
        h('ol.steps', deploy.Steps.map((step, i) => h('li', { key: i, 'aria-current': i === last && !hasEnded(deploy) ? 'step' : null },
            h('b', capitalized(wordOf(step.State))), tag(progressOf(deploy, step, i - last)),
            h('div', dotted(...(step.Services ?? []).map(service => serviceOf(service, deploy, stack))),
                step.Failure && h('p.away', step.Failure.Message),
                step.Failure?.TaskID && lastLines(`deploy ${deploy.ID}`, step.Failure.TaskID))))),
        deploy.KeptWriters
            && h('p.away', `Not rolled back, because the new version wrote to a volume: ${deploy.KeptWriters.join(', ')}.`),
    ];
}

const stateOf = deploy => deploy.AwaitsOperator ? { word: 'needs manual action', tone: 'waits' } : {
    word: wordOf(deploy.State),
    tone: !hasEnded(deploy) ? 'starts' : hasSucceeded(deploy) ? 'runs' : deploy.State === 'failed' ? 'fails' : 'waits',
};

/** `distance` is that from the last step that has begun. */
const progressOf = (deploy, step, distance) => step.Failure ? { word: 'failed', tone: 'fails' }
    : distance > 0 ? { word: hasEnded(deploy) ? 'skipped' : 'pending', tone: 'ended' }
        : distance === 0 && !hasEnded(deploy) ? { word: 'running', tone: 'starts' } : { word: 'done', tone: 'runs' };

function serviceOf({ Name: name, ID: id, Running: running }, deploy, stack) {
    const versions = [[running?.New, deploy.Version], [running?.Previous, deploy.PreviousVersion]].filter(([tasks]) => tasks > 0)
        .map(([tasks, version]) => `${count(tasks, 'task')} of ${version ? `version ${version}` : 'a later version'}`);
    return [
        live.services.has(id) ? serviceLink(name, shortName(name, stack)) : shortName(name, stack),
        running && !running.IsJob && h('span.soft', ` (${versions.join(', ') || 'no task receives traffic'})`),
    ];
}
