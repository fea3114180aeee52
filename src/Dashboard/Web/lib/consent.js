// The manager refuses a change that takes something away until the user has seen what that is.
import { Refusal } from './api.js';

/** The questions of a plan to which a no ends the change: those of its files, and its losses. */
export const questionsOf = plan => [
    ...(plan?.Questions ?? []).filter(question => !question.Choice)
        .map(({ Key, Text }) => ({ key: Key, text: `${Text[0].toUpperCase()}${Text.slice(1)}` })),
    ...(plan?.Losses ?? []).map(({ Key, Message }) => ({ key: Key, text: `After this change ${Message}.` })),
];

const advisesForce = problem => problem.Member === 'Force';

/** The parameter "force" overrides this refusal, as in a protected stack. */
export const needsForce = failure => Boolean(failure?.problems?.some(advisesForce));

/** The refusal without its advice for the terminal. */
export const withoutForce = (failure, message) =>
    new Refusal(failure.status, message, failure.problems.filter(problem => !advisesForce(problem)));

/**
 * Returns a function for the attempts of one dialog. It calls send(query) with the parameters that carry the user's consent: to `plan`,
 * which the dialog shows, and to the questions that an earlier attempt has shown. The manager refuses them for any other plan.
 */
export function consenting(plan) {
    const query = { ask: 1, accept: questionsOf(plan).map(question => question.key), stamp: plan?.Stamp, digest: plan?.Digest };
    return async send => {
        try {
            return await send(query);
        } catch (failure) {
            if (needsForce(failure)) {
                query.force = 1;
                throw withoutForce(failure, 'Nothing has changed yet. Confirm again to override this protection:');
            }
            if (failure.problems?.[0]?.Member !== 'Loss')
                throw failure;
            query.accept.push(...failure.problems.map(loss => loss.Item));
            query.stamp ??= failure.problems[0].Stamp;
            throw new Refusal(failure.status, 'Nothing has changed yet. Confirm again to accept these consequences:', failure.problems);
        }
    };
}
