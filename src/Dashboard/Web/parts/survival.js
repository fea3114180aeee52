// Whether the cluster survives the loss of any one node. The manager predicts that, and keeps its result while little changes.
import { get } from '../lib/api.js';
import { live } from '../lib/live.js';
import { poll } from '../lib/poll.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { command } from './command.js';
import { card, errorNote, nodeLink, tag } from './layout.js';

const maxNodes = 3;

const states = {
    survives: { word: 'Survives', tone: 'runs' },
    degraded: { word: 'Degraded', tone: 'waits' },
    fails: { word: 'Does not survive', tone: 'fails' },
};

export const followSurvey = ({ signal }) => poll(() => get('/orch/what-if/nodes', { signal, query: { cached: 1 } }),
    { every: 10_000, signal, isWanted: () => live.isKnown && live.nodes.size > 1 });

/** The argument is the result of followSurvey(). A single node needs no prediction. */
export function survivalCard({ value: survey, error }) {
    if (live.nodes.size < 2 || (!survey && !error))
        return null;
    const critical = (survey?.Nodes ?? []).filter(node => node.Verdict !== 'survives');
    const same = critical.length === 1 ? `orch what-if --lose ${quote(critical[0].Name)}` : 'orch what-if';
    return card('Node failure tolerance', survey && !error && tag(states[survey.Verdict]), h('div.body',
        error ? errorNote(`Cannot check whether the cluster survives a node failure. ${error}`) : [
            h('p', summary(survey)),
            critical.slice(0, maxNodes).map(node =>
                h('p.soft', { key: node.ID }, 'Without ', nodeLink(node.ID, node.Name), `, ${node.Findings[0].Message}`)),
            critical.length > 0 && command(same),
        ]));
}

/** '2 nodes': those whose loss has the survey's verdict. */
export const worstNodes = ({ Verdict: verdict, Nodes: nodes = [] }) => count(nodes.filter(node => node.Verdict === verdict).length, 'node');

function summary(survey) {
    const [{ Verdict: verdict, Unchecked: unchecked }, worst] = [survey, worstNodes(survey)];
    const text = verdict === 'fails' ? `The cluster depends on ${worst}.`
        : verdict === 'degraded' ? `Every service survives a node failure. For ${worst}, some tasks or data would be unavailable.`
        : `The cluster survives the failure of any one ${unchecked > 0 ? `of ${worst}` : 'node'}.`;
    return unchecked > 0 ? `${text} The check timed out for ${count(unchecked, 'other node')}.` : text;
}
