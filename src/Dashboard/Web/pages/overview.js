// The first page: whether all is well, and what runs where.
import { followActivity } from '../lib/activity.js';
import { live } from '../lib/live.js';
import { needsPerson } from '../lib/problems.js';
import { mayDeployAny, mayReadCluster } from '../lib/session.js';
import { stackOf } from '../lib/stacks.js';
import { rankOf, replicasOf } from '../lib/states.js';
import { noLeader, problems, problemsGap, serviceStates } from '../lib/status.js';
import { sortedNodes, sortedServices } from '../lib/tasks.js';
import { followUsage } from '../lib/usage.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { activityList } from '../parts/activity.js';
import { addresses } from '../parts/addresses.js';
import { icon } from '../parts/icon.js';
import { card, errorNote, stackLink } from '../parts/layout.js';
import { nodeState, nodeTable } from '../parts/nodes.js';
import { problemList } from '../parts/problems.js';
import { briefHeadings, serviceTable } from '../parts/services.js';
import { followSurvey, survivalCard, worstNodes } from '../parts/survival.js';
import { periodText, usageNote } from '../parts/usage.js';
import { vitals } from '../parts/vitals.js';
import { waiting } from '../parts/waiting.js';

// A large cluster shows its least healthy stacks, services and nodes here, and the rest on their pages.
const maxProblems = 6;
const maxStacks = 8;
const maxServices = 8;
const maxNodes = 10;
const maxChanges = 7;

export const title = 'Overview';

export function open(view) {
    const [usage, activity] = [followUsage(view), followActivity(view, maxChanges)];
    const survey = followSurvey(view);
    let showsAll = false;
    const showAll = () => {
        showsAll = true;
        view.refresh();
    };
    view.show(() => {
        if (!live.isKnown)
            return waiting();
        const found = problems().filter(problem => !problem.CausedBy);
        const stateOf = serviceStates();
        return [
            verdict(found, stateOf, survey),
            errorNote(live.state === 'live' && problemsGap() && `The list of problems may be incomplete: ${problemsGap()}`),
            problemList(showsAll ? found : found.slice(0, maxProblems)),
            !showsAll && found.length > maxProblems
                && h('p', h('button.quiet', { onclick: showAll }, `Show ${found.length - maxProblems} more`)),
            vitals(),
            h('div.split', { key: 'split' },
                h('div.rows', survivalCard(survey), stackCard(stateOf, usage), nodeCard(usage)),
                mayReadCluster() && card('Recent changes', h('a', { href: '/changes' }, 'All changes'),
                    activityList(activity, 2))),
        ];
    });
}

function verdict(all, stateOf, survey) {
    const found = all.filter(needsPerson);
    const services = [...live.services.values()];
    const changing = services.filter(service => stateOf(service).tone === 'starts');
    const [running] = replicasOf(services);
    const nodes = [...live.nodes.values()];
    const ready = nodes.filter(node => node.Status.State === 'ready').length;
    const [severity, text] = found.length > 0 && (live.state === 'live' || noLeader())
        ? [found[0].Severity, `${count(found.length, 'problem')} ${found.length === 1 ? 'needs' : 'need'} attention`]
        : live.state !== 'live' ? ['warning', 'No connection to the cluster']
        : !live.problems || problemsGap() ? ['notice', 'Cannot check for problems']
        : changing.length > 1 ? ['notice', `${changing.length} services are changing`]
        : changing.length > 0 ? ['notice', `${changing[0].Spec.Name} is ${stateOf(changing[0]).word.toLowerCase()}`]
        : all.some(problem => problem.SilencedUntil) ? ['notice', 'All problems are silenced']
        : survey.value?.Verdict === 'fails' ? ['notice', `No problems, but the cluster depends on ${worstNodes(survey.value)}`]
        : ['well', 'No problems.'];
    return h('header.head.verdict', { class: severity },
        h('span.emblem', icon(severity)),
        h('div', h('h1', { 'aria-live': 'polite' }, text), h('p.about', services.length === 0
            ? `${count(ready, 'node')} ${ready === 1 ? 'is' : 'are'} ready for your first stack.`
            : `${count(running, 'task')} of ${count(services.length, 'service')} running on `
                + `${ready < nodes.length ? `${ready} of ` : ''}${count(nodes.length, 'node')}.`)),
        mayDeployAny() && h('div.actions', h('a.button', { href: '/deploy' }, 'Deploy a stack')));
}

/** All items in their order; or, if they are too many, the least healthy ones. */
const worstOf = (items, max, rank) => items.length <= max ? items : items.toSorted((a, b) => rank(a) - rank(b)).slice(0, max);

const more = (hidden, noun, href) => hidden > 0 && h('p.more', h('a', { href }, count(hidden, `more ${noun}`)));

function stackCard(stateOf, usage) {
    const rank = service => rankOf(stateOf(service));
    const groups = [...Map.groupBy(sortedServices(), service => stackOf(service.Spec.Labels) ?? '')].sort(([a], [b]) => !a - !b);
    return card('Stacks', periodText(usage),
        groups.length > 0 ? briefHeadings(usage) : h('p.empty', 'No services yet. Deploy a Compose file to create a stack.'),
        worstOf(groups, maxStacks, ([, services]) => Math.min(...services.map(rank)))
            .map(([stack, services]) => h('div.group', { key: stack },
            h('header', h('h3', stack ? stackLink(stack) : 'Standalone services'), addresses(services)),
            serviceTable(`overview ${stack}`, worstOf(services, maxServices, rank), { stateOf, usage, stack, isBrief: true }),
            more(services.length - maxServices, 'service', '/services'))),
        more(groups.length - maxStacks, 'stack', '/stacks'));
}

const nodeCard = usage => card('Nodes', periodText(usage),
    nodeTable('overview nodes', worstOf(sortedNodes(), maxNodes, node => rankOf(nodeState(node))), usage),
    more(live.nodes.size - maxNodes, 'node', '/nodes'), usageNote(usage));
