// A stack: its services, mounts, history, logs, deploys, variables and file.
import { rollBackStack } from '../actions/rollback.js';
import { remove } from '../lib/api.js';
import { go } from '../lib/navigation.js';
import { stackPath } from '../lib/paths.js';
import { mayDeploy } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { stackLog } from '../lib/stacklog.js';
import { stackOf, stacks } from '../lib/stacks.js';
import { replicasOf, stackState } from '../lib/states.js';
import { problems, serviceStates, status } from '../lib/status.js';
import { followUsage } from '../lib/usage.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { addresses } from '../parts/addresses.js';
import { followDeploys } from '../parts/deploys.js';
import { ask } from '../parts/dialog.js';
import { expiry, followPreviews } from '../parts/expiry.js';
import { followHistory } from '../parts/history.js';
import { button, dotted, head, tabs } from '../parts/layout.js';
import { log } from '../parts/log.js';
import { followMounts } from '../parts/mounts.js';
import { followOutdated } from '../parts/outdated.js';
import { problemList } from '../parts/problems.js';
import { serviceTable } from '../parts/services.js';
import { stackFile } from '../parts/stackfile.js';
import { usageNote } from '../parts/usage.js';
import { followVariables } from '../parts/variables.js';
import { followVersions } from '../parts/versions.js';
import { waiting } from '../parts/waiting.js';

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
    view.show(() => {
        const [services, lifetime] = [stacks().get(name), expiry(previewOf(name))];
        if (!services)
            return waiting() ?? [
                head({ parents, title: name, about: dotted('This stack has no services. It may have been removed.', lifetime) }),
                hasVolumes() && mounts(),
            ];
        const stateOf = serviceStates();
        const [running, wanted] = replicasOf(services);
        return [
            head({
                parents, title: name, state: stackState(services.map(stateOf)),
                about: dotted(
                    count(services.length, 'service'), `${running} of ${count(wanted, 'task')} running`, addresses(services), lifetime),
                actions: !mayDeploy(name) ? [] : [
                    h('a.button', { href: stackPath(name, 'file') }, 'Edit and deploy'), button('Roll back', () => rollBackStack(name)),
                    button('Remove', () => removeStack(name, services), 'risky'),
                ],
            }),
            tabs(view, [
                ['services', 'Services', () => [
                    problemList(problems().filter(one => one.Stack === name || services.some(({ ID: id }) => id === one.SubjectID))),
                    deploys.current(),
                    serviceTable(`stack ${name}`, services, { stateOf, usage, outdated, stack: name }), usageNote(usage),
                ]],
                ['mounts', 'Mounts', mounts],
                ['history', 'Metrics', history],
                ['logs', 'Logs', () => log(stackLog(name, services), { range: view.query })],
                ['versions', 'Deploys', () => versions(mayDeploy(name))],
                ['variables', 'Variables', variables],
                ['file', 'File', file],
            ]),
        ];
    });
}

const removeStack = (name, services) => ask({
    title: `Remove ${name}?`, name, action: 'Remove', same: `orch stack rm ${quote(name)}`, done: `${name} was removed`,
    text: `This stops and removes ${count(services.length, 'service')}, and the stack’s networks, secrets and configs. Volumes are kept.`,
    run: async () => {
        await remove(`/orch/stacks/${encodeURIComponent(name)}`);
        go('/stacks');
    },
});
