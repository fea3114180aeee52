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

/** The URL at which a node serves an image has that image's name in base64. Only the node's address means something to a reader. */
const peerImageUrl = /https?:\/\/([^\s/]+)\/peer-images\/[^\s"')]*[^\s"'),.:;]/g;

/** A text of a problem with local times. It gets a capital, unless it begins with the subject's name. */
export function worded(text, { Subject: name }, now = new Date()) {
    const local = text.replace(utcTime, time => localTime(new Date(time), now)).replace(peerImageUrl, '$1');
    return text.startsWith(`${name} `) ? local : capitalized(local);
}

/** The manager puts a command into quotes, or into parentheses at the end of an effect. */
const quotedCommand = /"(orch [^"]+)"[.,;]?|\((orch [^)]+)\)[.,;]?/;

/** Splits a text into its lead, which ends before the first clause with a command, and the steps from there on: { text } or { command }. */
export function splitAdvice(text) {
    const first = text.search(quotedCommand);
    if (first < 0)
        return { lead: text, steps: [] };
    const end = Math.max(...['. ', ': ', '; '].map(mark => text.lastIndexOf(mark, first)));
    const parts = text.slice(end + 1).split(quotedCommand).map(part => part?.trim());
    const steps = parts.map((part, i) => part && (i % 3 === 0 ? { text: i === 0 ? capitalized(part) : part } : { command: part }));
    return { lead: end < 0 ? '' : `${text.slice(0, end)}.`, steps: steps.filter(Boolean) };
}
