// All services.
import { live } from '../lib/live.js';
import { stackOf } from '../lib/stacks.js';
import { serviceStates } from '../lib/status.js';
import { followUsage } from '../lib/usage.js';
import { count } from '../lib/words.js';
import { dotted, head } from '../parts/layout.js';
import { followOutdated } from '../parts/outdated.js';
import { imageOf, serviceTable } from '../parts/services.js';
import { filter } from '../parts/table.js';
import { periodText, usageNote } from '../parts/usage.js';
import { waiting } from '../parts/waiting.js';

export const title = 'Services';

export function open(view) {
    const [usage, outdated] = [followUsage(view), followOutdated(view)];
    const search = filter('Filter by name, stack, state or image');
    view.show(() => {
        const stateOf = serviceStates();
        const all = [...live.services.values()];
        const shown = all.filter(one => search.matches(one.Spec.Name, stackOf(one.Spec.Labels), stateOf(one).word, imageOf(one)));
        return waiting() ?? [
            head({ title, about: dotted(count(all.length, 'service'), periodText(usage)), actions: [search.draw()] }),
            serviceTable('services', shown, {
                stateOf, usage, outdated,
                empty: all.length > 0 ? 'No service matches.' : 'There are no services yet. Deploy a stack to start some.',
            }),
            usageNote(usage),
        ];
    });
}
