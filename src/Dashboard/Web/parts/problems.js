// Problems, each with its advice, the cluster's own words and the buttons that fix it.
import { withTaskNames } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { fixButtons } from './fixes.js';
import { icon } from './icon.js';
import { due, time } from './time.js';

const severityWords = { critical: 'Critical', warning: 'Warning', notice: 'Notice' };
const maxDetails = 3;

/** The problems are from diagnose(). */
export const problemList = problems =>
    problems.length > 0 && h('ul.problems', { key: 'problems', 'aria-label': 'Problems' }, problems.map(row));

const row = ({ id, severity, title, href, since, advice, details, next, givenUp, fixes }) => h('li', { key: id, class: severity },
    icon(severity),
    h('div',
        h('p.what', h('span.unseen', `${severityWords[severity]}: `),
            href === location.pathname ? h('b', title) : h('a', { href }, title), since && h('span.soft', time(since))),
        advice && h('p', advice),
        details.slice(0, maxDetails).map(text => h('p.reason', withTaskNames(text))),
        givenUp ? h('p.soft', `It is not tried again: ${givenUp}.`) : next && h('p.soft', 'Next attempt ', due(next))),
    h('div.actions', fixButtons(fixes, severity !== 'notice')));
