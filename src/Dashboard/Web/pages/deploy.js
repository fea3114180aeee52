// A new stack, from a pasted file or from Git.
import { mayAdminister, mayDeployAny } from '../lib/session.js';
import { h } from '../lib/view.js';
import { head, tabs } from '../parts/layout.js';
import { stackFile } from '../parts/stackfile.js';
import { gitForm } from '../parts/stackgit.js';
import { waiting } from '../parts/waiting.js';
import { followWatches } from '../parts/watches.js';

export const title = 'New stack';

export function open(view) {
    const [paste, branch, watches] = [stackFile(view, null), gitForm(view, null), followWatches(view, 10_000)];
    const [file, git] = [() => paste(), () => branch(watches.value ?? [])];
    const source = () => mayAdminister() ? tabs(view, [['file', 'Paste a file', file], ['git', 'From Git', git]]) : file();
    view.show(() => waiting() ?? [
        head({ parents: [['Stacks', '/stacks']], title, about: 'A stack is a set of services defined by one Compose file.' }),
        mayDeployAny() ? source() : h('p.empty', 'You cannot deploy from this dashboard.'),
    ]);
}
