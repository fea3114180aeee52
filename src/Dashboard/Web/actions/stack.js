// Stops, starts and removes a stack.
import { open, post, remove } from '../lib/api.js';
import { consenting } from '../lib/consent.js';
import { go } from '../lib/navigation.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { act, ask } from '../parts/dialog.js';

export const stopStack = name => ask({
    title: `Stop ${name}?`, action: 'Stop', same: `orch stack stop ${quote(name)}`, done: `${name} was stopped`,
    text: 'This stops the stack’s tasks and schedules, databases last. Its data is kept, and the next deploy starts it again.',
    run: () => open('POST', `/own/stacks/${encodeURIComponent(name)}/stop`),
});

export const startStack = name =>
    act(`${name} is starting`, `orch stack start ${quote(name)}`, () => post(`/orch/stacks/${encodeURIComponent(name)}/start`));

export function removeStack(name, services, isWatched) {
    const [consent, path] = [consenting(), `/stacks/${encodeURIComponent(name)}`];
    ask({
        title: `Remove ${name}?`, name, action: 'Remove', same: `orch stack rm ${quote(name)}`, done: `${name} was removed`,
        text: `This stops and removes ${count(services.length, 'service')}, and the stack’s networks, secrets and configs.`,
        fields: () => [
            h('p', 'Its history and its pasted file are deleted too. ',
                h('a', { href: `/own${path}/file`, download: `${name}.yml` }, 'Download the file')),
            h('p', `Its volumes and its stored variables stay, and the next stack with the name ${name} gets them.`),
        ],
        note: isWatched && 'Its branch stays watched, so the next commit deploys it again. The tab “Git” removes the watch.',
        run: async () => {
            await consent(given => remove(`/orch${path}`, { query: given }));
            go('/stacks');
        },
    });
}
