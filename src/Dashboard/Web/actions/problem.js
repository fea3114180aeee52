// Acknowledges or silences a problem. The manager applies either to all problems with that code and subject.
import { post } from '../lib/api.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { span } from '../lib/words.js';
import { act, ask } from '../parts/dialog.js';

const periodsInHours = [1, 8, 24, 168];

const request = (verb, { Code, Subject }, more) => post(`/orch/problems/${verb}`, { Code, Subject, ...more });

export const acknowledge = problem => act('Problem acknowledged',
    `orch problems ack ${quote(problem.Code)} ${quote(problem.Subject)}`, () => request('ack', problem));

export const silence = problem => ask({
    title: `Silence this problem with ${problem.Subject}?`, action: 'Silence', done: 'Problem silenced',
    text: 'The problem stays in the list, but is not counted and sends no alerts.',
    fields: () => h('label', 'Duration',
        h('select', { name: 'hours' }, periodsInHours.map(hours => h('option', { value: String(hours) }, span(hours * 3600))))),
    same: ({ hours }) => `orch problems silence --for ${quote(hours)}h ${quote(problem.Code)} ${quote(problem.Subject)}`,
    run: ({ hours }) => request('silence', problem, { For: hours * 3600e9 }),
});

export const endSilence = problem => act('The problem is no longer silenced',
    `orch problems silence --for 0s ${quote(problem.Code)} ${quote(problem.Subject)}`, () => request('silence', problem, { For: 0 }));
