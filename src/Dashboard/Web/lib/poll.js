// Asks again and again for what the manager's watch does not bring.
import { changed } from './live.js';

const unwantedDelay = 200;
const hiddenInterval = 60_000;

const asking = new Set();

/** Repeats every poll now: after the user has changed something, or has come back to the tab. */
export const refreshPolls = () => asking.forEach(ask => ask());

document.addEventListener('visibilitychange', () => document.hidden || refreshPolls());

/**
 * Returns { value, error }, and keeps it up to date. `value` is undefined before the first response, and null if the user's role may
 * not make the call. After another failure it keeps the last response.
 *
 *   every     milliseconds, or a function that returns them
 *   signal    ends the poll of a page, which also rests while the tab is hidden. One without a signal then only slows down.
 *   isWanted  no call is made while it returns false
 */
export function poll(load, { every, signal, isWanted = () => true, value }) {
    const state = { value, error: '' };
    let timer;
    let isBusy = false;
    const ask = async () => {
        if (isBusy)
            return;
        clearTimeout(timer);
        const isDue = isWanted() && !(signal && document.hidden);
        if (isDue) {
            isBusy = true;
            Object.assign(state, await attempt(load));
            isBusy = false;
            changed();
        }
        const delay = document.hidden ? hiddenInterval : !isDue ? unwantedDelay : typeof every === 'function' ? every() : every;
        if (!signal?.aborted)
            timer = setTimeout(ask, delay);
    };
    asking.add(ask);
    signal?.addEventListener('abort', () => {
        asking.delete(ask);
        clearTimeout(timer);
    });
    ask();
    return state;
}

async function attempt(load) {
    try {
        return { value: await load(), error: '' };
    } catch (failure) {
        return failure.status === 403 ? { value: null, error: '' } : { error: failure.message };
    }
}
