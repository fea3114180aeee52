// Asks again and again for what the manager's watch does not bring.
import { changed, onChange } from './live.js';

const unwantedDelay = 200;
const hiddenInterval = 60_000;
const shortestRest = 10_000;
const restAfter = 10;

const asking = new Set();

/** Repeats every poll now: after the user has changed something, or has come back to the tab. */
export const refreshPolls = () => asking.forEach(ask => ask());

document.addEventListener('visibilitychange', () => document.hidden || refreshPolls());

/** An `every` for a call that may be costly, such as one that measures disks: the daemons work for it a tenth of the time at most. */
export const unhurried = took => Math.max(shortestRest, restAfter * took);

/**
 * Returns { value, error, subject, ask }, and keeps it up to date. `value` is undefined before the first response, and null if the user's
 * role may not make the call. After another failure it keeps the last response. `ask()` repeats the call now.
 *
 *   every     milliseconds, or a function that returns them; it gets the time that the last call took
 *   signal    ends the poll of a page, which also rests while the tab is hidden. One without a signal then only slows down.
 *   isWanted  no call is made while it returns false
 *   subject   returns a text. When that changes, the response is out of date, and the call is repeated at once. The result's `subject` is
 *             the text for which its last call was made.
 */
export function poll(load, { every, signal, isWanted = () => true, subject, value }) {
    const state = { value, error: '', subject: undefined, ask };
    let timer;
    let asked;
    let isBusy = false;
    let isOutdated = false;
    async function ask() {
        isOutdated = isBusy; // the running call may have read the state before the change
        if (isBusy || signal?.aborted)
            return;
        clearTimeout(timer);
        const began = performance.now();
        const current = asked = subject?.();
        const isDue = isWanted() && !(signal && document.hidden);
        if (isDue) {
            isBusy = true;
            Object.assign(state, await attempt(load), { subject: current });
            isBusy = false;
            changed();
        }
        timer = setTimeout(ask, isOutdated ? 0 : delayOf(isDue, performance.now() - began));
    }
    function delayOf(wasDue, took) {
        if (document.hidden)
            return hiddenInterval;
        if (!wasDue)
            return unwantedDelay;
        return typeof every === 'function' ? every(took) : every;
    }
    asking.add(ask);
    if (subject)
        onChange(() => subject() !== asked && ask(), signal);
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
