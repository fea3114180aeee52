// The manager refuses a change that takes something away until the user has seen what that is.
import { Refusal } from './api.js';

/** The questions of a plan: those of its files, and its losses. */
export const questionsOf = plan => [
    ...(plan?.Questions ?? []).map(({ Key, Text }) => ({ key: Key, text: `${Text[0].toUpperCase()}${Text.slice(1)}` })),
    ...(plan?.Losses ?? []).map(({ Key, Message }) => ({ key: Key, text: `After this change ${Message}.` })),
];

/**
 * Returns a function for the attempts of one dialog. It calls send(query) with the parameters that carry the user's consent: to the
 * questions of `plan`, which the dialog shows, and to those that an earlier attempt has shown.
 */
export function consenting(plan) {
    const accept = questionsOf(plan).map(question => question.key);
    return async send => {
        try {
            return await send({ ask: 1, accept });
        } catch (failure) {
            if (failure.problems?.[0]?.Member !== 'Loss')
                throw failure;
            accept.push(...failure.problems.map(loss => loss.Item));
            throw new Refusal(failure.status, 'Nothing has changed yet. Confirm again to accept these consequences:', failure.problems);
        }
    };
}
