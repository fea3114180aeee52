// A stack: its services, its deploys, its logs, its versions and its file.
import { remove } from '../lib/api.js';
import { go } from '../lib/navigation.js';
import { mayDeploy } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { stackLog } from '../lib/stacklog.js';
import { stacks } from '../lib/stacks.js';
import { replicasOf, stackState } from '../lib/states.js';
import { problems, serviceStates } from '../lib/status.js';
import { followUsage } from '../lib/usage.js';
import { count } from '../lib/words.js';
import { addresses } from '../parts/addresses.js';
import { followDeploys } from '../parts/deploys.js';
import { ask } from '../parts/dialog.js';
import { button, dotted, head, tabs } from '../parts/layout.js';
import { log } from '../parts/log.js';
import { problemList } from '../parts/problems.js';
import { serviceTable } from '../parts/services.js';
import { stackFile } from '../parts/stackfile.js';
import { usageNote } from '../parts/usage.js';
import { followVersions } from '../parts/versions.js';
import { waiting } from '../parts/waiting.js';

export const title = view => view.params.id;

const parents = [['Stacks', '/stacks']];

export function open(view) {
    const { id: name } = view.params;
    const [usage, versions, file] = [followUsage(view), followVersions(view, 'stack', name), stackFile(view, name)];
    const deploys = followDeploys(view, name);
    view.show(() => {
        const services = stacks().get(name);
        if (!services)
            return waiting() ?? head({ parents, title: name, about: 'This stack has no services. It may have been removed.' });
        const stateOf = serviceStates();
        const [running, wanted] = replicasOf(services);
        return [
            head({
                parents, title: name, state: stackState(services.map(stateOf)),
                about: dotted(count(services.length, 'service'), `${running} of ${count(wanted, 'task')} running`, addresses(services)),
                actions: [mayDeploy(name) && button('Remove', () => removeStack(name, services), 'risky')],
            }),
            tabs(view, [
                ['services', 'Services', () => [
                    problemList(problems().filter(one => one.Stack === name || services.some(({ ID: id }) => id === one.SubjectID))),
                    deploys.current(),
                    serviceTable(`stack ${name}`, services, { stateOf, usage, stack: name }), usageNote(usage),
                ]],
                ['deploys', 'Deploys', deploys.all],
                ['logs', 'Logs', () => log(stackLog(name, services))],
                ['versions', 'Versions', () => versions(mayDeploy(name))],
                ['file', 'File', file],
            ]),
        ];
    });
}

const removeStack = (name, services) => ask({
    title: `Remove ${name}?`, name, action: 'Remove', same: `orch stack rm ${quote(name)}`, done: `${name} is removed`,
    text: `This stops and removes ${count(services.length, 'service')}, and the networks, secrets and configs of the stack. Volumes stay.`,
    run: async () => {
        await remove(`/orch/stacks/${encodeURIComponent(name)}`);
        go('/stacks');
    },
});
