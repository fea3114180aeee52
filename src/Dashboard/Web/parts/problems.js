// The manager's problems, each with its cause, its advice and the buttons that fix it.
import { needsPerson, pathOf, splitAdvice, withoutEffects, worded } from '../lib/problems.js';
import { problems as allProblems } from '../lib/status.js';
import { withTaskNames } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { capitalized } from '../lib/words.js';
import { command } from './command.js';
import { dismissButton, fixButtons, lastResorts } from './fixes.js';
import { icon } from './icon.js';
import { lastLines } from './lastlines.js';
import { dotted } from './layout.js';
import { due, time } from './time.js';

/** Each log is a call to a node, so only the first problems of a list show one. */
const maxLogs = 6;

export const problemList = problems =>
    problems.length > 0 && h('ul.problems', { key: 'problems', 'aria-label': 'Problems' }, withoutEffects(problems).map(row));

export const sentence = (text, problem) => text && withTaskNames(worded(text, problem)).replace(/\.?$/, '.');

function row(problem, index) {
    const { Severity: severity, SilencedUntil: silencedUntil, Arguments: { task, times, givenUp, nextAttempt } = {} } = problem;
    const [title, href, buttons] = [worded(problem.Summary, problem), pathOf(problem), fixButtons(problem)];
    const cause = allProblems().find(other => other.Key === problem.CausedBy);
    const [message, advice] = [problem.Message, problem.Advice].map(text => splitAdvice(sentence(text, problem) ?? ''));
    const notes = dotted(
        cause && ['Caused by: ', h('a', { href: pathOf(cause) }, worded(cause.Summary, cause))],
        times > 1 && `Failed ${times} times`,
        givenUp ? `No more retries: ${givenUp}` : nextAttempt && ['Next attempt ', due(nextAttempt)],
        silencedUntil && ['Silence expires ', due(silencedUntil)],
        dismissButton(problem), ...lastResorts(problem));
    return h('li', { key: problem.Key, class: silencedUntil ? 'ended' : severity },
        icon(severity),
        h('div',
            h('p.what', h('span.unseen', `${capitalized(severity)}: `),
                href === location.pathname ? h('b', title) : h('a', { href }, title),
                silencedUntil && h('span.tag', 'silenced'), problem.IsOfPreview && h('span.tag', 'preview'),
                problem.Since && h('span.soft', time(problem.Since))),
            h('p', message.lead, ' ', h('span.soft', advice.lead)),
            stepList([...message.steps, ...advice.steps]),
            problem.Effects && effectList(problem),
            task && index < maxLogs && needsPerson(problem) && problem.Remedies?.includes('log') && lastLines(problem.Key, task),
            buttons.length === 0 && problem.Command && command(problem.Command),
            notes.length > 0 && h('p.soft', { key: 'notes' }, notes)),
        h('div.actions', buttons));
}

/** Advice with commands is folded, and each command has a line of its own. Its words are not quoted, so it has no Copy button. */
const stepList = steps => steps.length > 0 && h('details.folded', { key: 'steps' }, h('summary', 'What to do'),
    steps.map((step, i) => h('div', { key: i }, step.command ? h('div.command', h('code', step.command)) : h('p.soft', step.text))));

/** A line with advice leads to its volume, whose page has the steps that give its data up. */
function effectList(cause) {
    const volumes = allProblems().filter(one => one.CausedBy === cause.Key && one.Kind === 'volume');
    return h('ul.effects', { key: 'effects' }, cause.Effects.map(line => {
        const volume = volumes.find(one => line.startsWith(one.Summary) && line !== one.Summary);
        const { lead, steps } = splitAdvice(worded(line, cause));
        return h('li', { key: line }, lead, volume && [' ', h('a', { href: pathOf(volume) }, 'Show volume')], stepList(steps));
    }));
}
