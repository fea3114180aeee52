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
        head({ title, about: `The last ${maxChanges} changes made by users. Click a service to see its deploys or roll it back.` }),
        mayReadCluster() ? h('div.card', activityList(activity, 8))
            : h('p.empty', 'Deployers cannot see this list. Open the Deploys tab of a stack instead.'),
        command('orch events --audit'),
    ]);
}
