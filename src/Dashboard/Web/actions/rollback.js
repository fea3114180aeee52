// Rollbacks. Each shows the manager's plan first, and is refused if that is out of date when the user confirms.
import { get, post } from '../lib/api.js';
import { consenting, needsForce } from '../lib/consent.js';
import { quote } from '../lib/shell.js';
import { wasRolledBack } from '../lib/versions.js';
import { h } from '../lib/view.js';
import { ask } from '../parts/dialog.js';
import { changeList, lossList } from '../parts/difference.js';
import { refused } from '../parts/message.js';

const outdated = name => new Error(`${name} has changed since this preview was created. Close the dialog and try again.`);

/** Calls show(plan). A protected stack gives its plan only with "force", which the dialog sends after a question of its own. */
function withPlan(path, number, show) {
    const preview = force => post(`${path}/rollback/preview`, undefined, { query: { to: number, ask: 1, force } });
    return preview().catch(failure => needsForce(failure) ? preview(1) : Promise.reject(failure)).then(show, refused);
}

const summary = (plan, same) => plan.Changes?.length > 0 ? 'The rollback makes these changes:' : same;

/** To the service's previous spec, which skips versions that never proved themselves. */
export const rollBack = service => withPlan(`/orch/services/${service.ID}`, null, plan => {
    const [{ Name: name }, consent] = [service.Spec, consenting(plan)];
    ask({
        title: `Roll back ${name}?`, action: 'Roll back', isWide: true, text: summary(plan, 'The previous version has the same settings.'),
        fields: () => [changeList(plan.Changes ?? []), lossList(plan)],
        same: `orch service rollback ${quote(name)}`, done: `Rolling back ${name} to its previous version`,
        run: async () => {
            const now = await get(`/services/${service.ID}`);
            if (now.SpecVersion?.Index !== service.SpecVersion?.Index)
                throw outdated(name);
            const query = { version: now.Version.Index, rollback: 'previous' };
            await consent(given => post(`/services/${service.ID}/update`, now.Spec, { query: { ...query, ...given } }));
        },
    });
});

/** To the stack's last release that worked, as the manager chooses it. */
export function rollBackStack(name) {
    const path = `/orch/stacks/${encodeURIComponent(name)}`;
    return withPlan(path, null, plan => {
        const consent = consenting(plan);
        ask({
            title: `Roll back ${name}?`, action: 'Roll back', isWide: true,
            text: summary(plan, 'The last working version has the same settings.'),
            fields: () => [changeList(plan.Changes ?? []), lossList(plan)],
            same: `orch stack rollback ${quote(name)}`, done: `Rolling back ${name} to the last working version`,
            run: () => consent(given => post(`${path}/rollback`, undefined, { query: given })),
        });
    });
}

/** To a numbered version of a service or a stack. `path` is that of the object in the API. */
export const rollBackTo = ({ kind, name, path, history, number }) => withPlan(path, number, plan => {
    const [changes, consent] = [plan.Changes ?? [], consenting(plan)];
    ask({
        title: `Roll back ${name} to version ${number}?`, action: 'Roll back', isWide: true,
        text: summary(plan, 'That version has the same settings as the current one.'),
        name: changes.some(change => change.Kind === 'service' && change.Action === 'removed') && name,
        fields: () => [
            changeList(changes), lossList(plan),
            wasRolledBack(history, number) && h('p.away', `Version ${number} was rolled back before, so it may not work.`),
        ],
        same: `orch ${quote(kind)} rollback --to ${quote(number)} ${quote(name)}`, done: `Rolling back ${name} to version ${number}`,
        run: async () => {
            if ((await get(`${path}/history`)).at(-1).Number !== history.at(-1).Number)
                throw outdated(name);
            await consent(given => post(`${path}/rollback`, undefined, { query: { to: number, ...given } }));
        },
    });
});
