// Rollbacks. Each shows the difference first, and is refused if that is out of date when the user confirms.
import { get, post } from '../lib/api.js';
import { changes } from '../lib/changes.js';
import { quote } from '../lib/shell.js';
import { rollbackChanges, wasRolledBack } from '../lib/versions.js';
import { h } from '../lib/view.js';
import { ask } from '../parts/dialog.js';
import { changeList, settingList } from '../parts/difference.js';

const outdated = name => new Error(`${name} has changed since this difference was made. Close the dialog, and try again.`);

/** To the service's previous spec, which skips versions that never proved themselves. */
export function rollBack(service) {
    const { Name: name } = service.Spec;
    const settings = changes(service.Spec, service.PreviousSpec);
    ask({
        title: `Roll back ${name}?`, action: 'Roll back', isWide: true,
        text: settings.length > 0 ? 'The service returns to its previous version:' : 'The previous version has the same settings.',
        fields: () => settingList(settings),
        same: `orch service rollback ${quote(name)}`, done: `${name} returns to its previous version`,
        run: async () => {
            const now = await get(`/services/${service.ID}`);
            if (now.SpecVersion?.Index !== service.SpecVersion?.Index)
                throw outdated(name);
            await post(`/services/${service.ID}/update`, now.Spec, { query: { version: now.Version.Index, rollback: 'previous' } });
        },
    });
}

/** To a numbered version of a service or a stack. `path` is that of the object in the API. */
export function rollBackTo({ kind, name, path, history, number }) {
    const undone = rollbackChanges(history, number);
    ask({
        title: `Roll back ${name} to version ${number}?`, action: 'Roll back', isWide: true,
        text: undone.length > 0 ? 'This changes:' : 'That version has the same settings as the current one.',
        name: undone.some(change => change.Kind === 'service' && change.Action === 'removed') && name,
        fields: () => [
            changeList(undone),
            wasRolledBack(history, number) && h('p.away', `Version ${number} was rolled back before, so it may not work.`),
        ],
        same: `orch ${quote(kind)} rollback --to ${quote(number)} ${quote(name)}`, done: `${name} returns to version ${number}`,
        run: async () => {
            if ((await get(`${path}/history`)).at(-1).Number !== history.at(-1).Number)
                throw outdated(name);
            await post(`${path}/rollback`, undefined, { query: { to: number } });
        },
    });
}
