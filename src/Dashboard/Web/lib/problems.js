// Orders and words the manager's problems, which src/Shared/Model/Problems/ClusterProblem.cs describes. The pages find none themselves.
import { nodePath, routePath, servicePath, stackPath, volumePath } from './paths.js';
import { capitalized } from './words.js';

const isQuiet = problem => problem.SilencedUntil || problem.CausedBy || problem.IsOfPreview;

export const needsPerson = problem => problem.Severity !== 'notice' && !isQuiet(problem);

const rankOf = problem => isQuiet(problem) ? 3 : { critical: 0, warning: 1 }[problem.Severity] ?? 2;

/** The most harmful first. The sort is stable, so among equals the manager's order stays: a cause before its effects. */
export const byHarm = problems => [...problems].sort((a, b) => rankOf(a) - rankOf(b));

/** Leaves out the effects of causes that are in the list. */
export const withoutEffects = problems => problems.filter(one => !problems.some(cause => cause.Key === one.CausedBy));

/** The page of a problem's subject. */
export const pathOf = ({ Kind: kind, Subject: name, SubjectID: id }) =>
    ({ node: nodePath(id), volume: volumePath(name), stack: stackPath(name), service: servicePath(name), route: routePath(name) })[kind]
    ?? '/nodes';

/** The problems of one kind of subject; with `ids`, those of these subjects. A route's id is that of its service. */
export const problemsOf = (problems, kind, ids) => problems.filter(one => one.Kind === kind && (ids?.includes(one.SubjectID) ?? true));

const utcTime = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z/g;

/** A time of today keeps its seconds, because two times of one text may be seconds apart. */
const localTime = (time, now) => time.toDateString() === now.toDateString() ? time.toLocaleTimeString()
    : time.toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' });

/** A text of a problem with local times. It gets a capital, unless it begins with the subject's name. */
export function worded(text, { Subject: name }, now = new Date()) {
    const local = text.replace(utcTime, time => localTime(new Date(time), now));
    return text.startsWith(`${name} `) ? local : capitalized(local);
}
