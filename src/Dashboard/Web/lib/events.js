// For what the live objects do not hold (containers, networks, images…): asks after each event, and now and then.
import { follow, lines } from './api.js';
import { poll, unhurried } from './poll.js';

const pause = 3_000;
/** Events come in groups: a service that stops has many. One question follows all. */
const collected = 150;

/**
 * followed(view, ['container'], load): calls load now, and after every event of these types, until the page is left. `load` keeps what it
 * gets and may fail: the failure is in `view.problem` until the next success. It is also polled, because sizes change without events.
 */
export async function followed(view, types, load) {
    let isAsked = false;
    const loading = poll(async () => {
        try {
            await load();
            view.problem = '';
        } catch (failure) {
            view.problem = failure.message;
        }
    }, { every: unhurried, signal: view.signal });
    const ask = () => {
        isAsked = false;
        loading.ask();
    };
    const later = () => {
        if (!isAsked)
            setTimeout(ask, collected);
        isAsked = true;
    };
    while (!view.signal.aborted) {
        try {
            const answer = await follow('/events', { signal: view.signal, query: { filters: { type: types } } });
            later(); // again after the answer has begun, so that no event is missed
            for await (const event of lines(answer))
                if (!/^(exec|top|attach|resize)/.test(event.Action))
                    later();
        } catch (failure) {
            if (view.signal.aborted)
                return;
            if (failure.status === 403)
                return; // the role gets no events, so the poll alone follows the changes
            view.problem = failure.message ?? '';
            view.refresh();
        }
        await new Promise(resolve => setTimeout(resolve, pause));
    }
}
