// The manager's prediction for the drain or the loss of a node, in a dialog. The dialog does not wait for it.
import { get } from '../lib/api.js';
import { draw, h } from '../lib/view.js';
import { count } from '../lib/words.js';

const maxFindings = 8;
const maxServices = 8;

const tones = { survives: 'starts', degraded: 'waits', fails: 'fails' };

/** `scenario` is the query of GET /orch/what-if, such as { drain: id }. */
export const prediction = scenario => h('div.prediction', {
    key: 'prediction', role: 'status',
    own: element => {
        const leave = new AbortController();
        draw(element, h('p.soft', 'Checking the impact…'));
        get('/orch/what-if', { query: scenario, signal: leave.signal })
            .then(consequences, failure => h('p.soft', `Cannot predict the impact: ${failure.message}.`))
            .then(content => draw(element, content));
        return () => leave.abort();
    },
});

/** The findings cover volumes, interruptions and tasks that wait. Tasks that move or stop without harm have none. */
function consequences({ Findings: findings = [], Tasks: tasks = [] }) {
    const items = [
        ...findings.slice(0, maxFindings).map(({ Verdict: verdict, Message: text }) => h('li', { class: tones[verdict] }, text)),
        findings.length > maxFindings && h('li', `and ${count(findings.length - maxFindings, 'more effect')}`),
        servicesWith(tasks, 'moves', 'would move'), servicesWith(tasks, 'stops', 'would stop'),
    ].filter(Boolean);
    return items.length > 0 ? h('ul', items) : h('p.soft', 'No running tasks or service volumes are affected.');
}

function servicesWith(tasks, outcome, verb) {
    const own = tasks.filter(task => task.Outcome === outcome);
    const names = [...new Set(own.map(task => task.Service))];
    return own.length > 0 && h('li', `${count(own.length, 'task')} ${verb}: ${names.slice(0, maxServices).join(', ')}`,
        names.length > maxServices && ` and ${count(names.length - maxServices, 'more service')}`);
}
