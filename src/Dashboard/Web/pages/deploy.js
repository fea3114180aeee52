// The file of a new stack.
import { mayDeployAny } from '../lib/session.js';
import { h } from '../lib/view.js';
import { head } from '../parts/layout.js';
import { stackFile } from '../parts/stackfile.js';
import { waiting } from '../parts/waiting.js';

export const title = 'New stack';

export function open(view) {
    const file = stackFile(view, null);
    view.show(() => waiting() ?? [
        head({ parents: [['Stacks', '/stacks']], title,
            about: 'Write or paste a Compose file. You can preview the changes before you deploy.' }),
        mayDeployAny() ? file() : h('p.empty', 'You cannot deploy from this dashboard.'),
    ]);
}
