// A stack: its services, mounts, history, logs, deploys, variables, file and watched branch.
import { rollBackStack } from '../actions/rollback.js';
import { removeStack, startStack, stopStack } from '../actions/stack.js';
import { stackPath } from '../lib/paths.js';
import { mayDeploy } from '../lib/session.js';
import { stackLog } from '../lib/stacklog.js';
import { stackOf, stacks } from '../lib/stacks.js';
import { replicasOf, stackState } from '../lib/states.js';
import { problems, serviceStates, status } from '../lib/status.js';
import { followUsage } from '../lib/usage.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { addresses } from '../parts/addresses.js';
import { followDeploys } from '../parts/deploys.js';
import { expiry, followPreviews } from '../parts/expiry.js';
import { followHistory } from '../parts/history.js';
import { button, dotted, head, tabs } from '../parts/layout.js';
import { log } from '../parts/log.js';
import { followMounts } from '../parts/mounts.js';
import { followOutdated } from '../parts/outdated.js';
import { problemList } from '../parts/problems.js';
import { serviceTable } from '../parts/services.js';
import { stackFile } from '../parts/stackfile.js';
import { gitStatus } from '../parts/stackgit.js';
import { usageNote } from '../parts/usage.js';
import { followVariables } from '../parts/variables.js';
import { followVersions } from '../parts/versions.js';
import { waiting } from '../parts/waiting.js';
import { deploysStack, failedCommit, firstDeployOf, followWatches } from '../parts/watches.js';

export const title = view => view.params.id;

const parents = [['Stacks', '/stacks']];

export function open(view) {
    const { id: name } = view.params;
    const [usage, deploys, file] = [followUsage(view), followDeploys(view, name), stackFile(view, name)];
    const [versions, variables] = [followVersions(view, 'stack', name, deploys), followVariables(view, name)];
    const history = followHistory(view, () => ({ service: stacks().get(name)?.map(service => service.Spec.Name).sort() }));
    const previewOf = followPreviews(view);
    const outdated = followOutdated(view);
    const hasVolumes = () => status.volumes.value?.some(row => stackOf(row.Volume.Options?.Labels) === name);
    const mounts = followMounts(view, name, () => stacks().has(name) ? view.query.get('show') === 'mounts' : hasVolumes());
    const [watches, git] = [followWatches(view, () => view.query.get('show') === 'git' ? 2_000 : 5_000), gitStatus(view, name)];
    view.show(() => {
        const [services, lifetime] = [stacks().get(name), expiry(previewOf(name))];
        const watch = watches.value?.find(one => one.name === name && deploysStack(one));
        const isOwn = problem => problem.Stack === name || services?.some(service => service.ID === problem.SubjectID);
        if (!services) {
            const about = watch ? 'This stack has no services yet.' : 'This stack has no services. It may have been removed.';
            return waiting() ?? [
                head({ parents, title: name, state: watch && firstDeployOf(watch), about: dotted(about, lifetime) }),
                problemList(problems().filter(isOwn)),
                watch && tabs(view, [['git', 'Git', () => git(watch)], ['variables', 'Variables', variables]]), hasVolumes() && mounts(),
            ];
        }
        const stateOf = serviceStates();
        const [running, wanted] = replicasOf(services);
        return [
            head({
                parents, title: name, state: stackState(services.map(stateOf)),
                about: dotted(
                    count(services.length, 'service'), `${running} of ${count(wanted, 'task')} running`, addresses(services), lifetime,
                    failedCommit(watch)),
                actions: !mayDeploy(name) ? [] : [
                    h('a.button', { href: stackPath(name, 'file') }, 'Edit and deploy'), button('Roll back', () => rollBackStack(name)),
                    services.some(service => service.IsStopped) ? button('Start', () => startStack(name), 'main')
                        : button('Stop', () => stopStack(name)),
                    button('Remove', () => removeStack(name, services, Boolean(watch)), 'risky'),
                ],
            }),
            tabs(view, [
                ['services', 'Services', () => [
                    problemList(problems().filter(isOwn)),
                    deploys.current(),
                    serviceTable(`stack ${name}`, services, { stateOf, usage, outdated, stack: name }), usageNote(usage),
                ]],
                ['mounts', 'Mounts', mounts],
                ['history', 'Metrics', history],
                ['logs', 'Logs', () => log(stackLog(name, services))],
                ['versions', 'Deploys', () => versions(mayDeploy(name))],
                ['variables', 'Variables', variables],
                ['file', 'File', () => file(watch)],
                watch && ['git', 'Git', () => git(watch)],
            ]),
        ];
    });
}
