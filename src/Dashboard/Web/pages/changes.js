// The changes that users made to the cluster, the newest first.
import { followActivity } from '../lib/activity.js';
import { mayReadCluster } from '../lib/session.js';
import { h } from '../lib/view.js';
import { activityList } from '../parts/activity.js';
import { command } from '../parts/command.js';
import { head } from '../parts/layout.js';
import { waiting } from '../parts/waiting.js';

const maxChanges = 50;

export const title = 'Changes';

export function open(view) {
    const activity = followActivity(view, maxChanges);
    view.show(() => waiting() ?? [
        head({ title, about: `The last ${maxChanges} changes by users. A service's name leads to its versions and rollbacks.` }),
        mayReadCluster() ? h('div.card', activityList(activity, 8)) : h('p.empty', 'A deployer sees the versions of its stacks instead.'),
        command('orch events --audit'),
    ]);
}
