// The cluster's failures. The dashboard's server finds them by the rules of "orch top", and sends all of them after every change.
import { follow, lines } from './api.js';
import { changed, live } from './live.js';

const retryDelay = 3_000;

let troubles = null;
let byTask = new Map();
let error = '';

/** The reason why the failures are not known, or ''. While the manager is away, the frame says so already. */
export const troublesError = () => live.state === 'live' ? error : '';

/** The failure of a task's slot, if it has one. */
export const troubleOf = id => byTask.get(id);

/** A new list after each change; null before the first one. */
export const troublesNow = () => troubles;

/** Follows the failures as long as the page is open. */
export async function followTroubles() {
    for (let misses = 0; ; misses++) {
        try {
            for await (const all of lines(await follow('/own/troubles', {}))) {
                troubles = all;
                error = '';
                misses = -1;
                byTask = new Map(all.flatMap(trouble => trouble.Tasks.map(id => [id, trouble])));
                changed();
            }
            if (misses > 0) // once is a manager that went away
                error = 'The dashboard cannot read the cluster: its command prints the reason in the terminal.';
        } catch (failure) {
            error = failure.message;
        }
        changed();
        do
            await new Promise(resolve => setTimeout(resolve, retryDelay));
        while (live.state !== 'live');
    }
}
