// The cluster at a glance: what is wrong, and what runs where.
import { live } from '../lib/live.js';
import { obstacle, problems } from '../lib/problems.js';
import { slotsOf } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { count, size, time } from '../lib/words.js';
import { isCrowded, legend, tiles } from '../parts/tile.js';
import { waiting } from '../parts/waiting.js';

const mostProblems = 8;

/** With more tasks, only the nodes that are in sight or nearly so get their tiles. */
const mostTiles = 1_200;
const nearby = '300px';

/** About the height of so many tiles, so that the page does not jump when they are drawn. */
const heightOf = tiles => `${Math.ceil(tiles / 24) * 13}px`;

export const title = 'Cluster';

export function open(view) {
    const near = new Set();
    const sight = new IntersectionObserver(changes => {
        for (const { target, isIntersecting } of changes)
            isIntersecting ? near.add(target.dataset.node) : near.delete(target.dataset.node);
        view.refresh();
    }, { rootMargin: nearby });
    view.signal.addEventListener('abort', () => sight.disconnect());
    const met = element => {
        sight.observe(element);
        return () => sight.unobserve(element);
    };
    view.show(() => {
        if (!live.isKnown)
            return waiting();
        const found = problems();
        const byNode = placed();
        const looks = new Set([...byNode.values()].flat().map(slot => slot.look));
        const isLarge = live.tasks.size > mostTiles;
        const cards = [...live.nodes.values()].sort(byName).map(node => nodeCard(node, byNode.get(node.ID) ?? [], !isLarge || near.has(node.ID), met));
        return [
            h('header.head', h('div', h('h1', 'Cluster'), h('p', summary())), looks.size > 0 && legend(looks)),
            obstacle() && h('p.problem', { role: 'alert' }, `It is not known what fails. ${obstacle()}`),
            found.length > 0 && h('section', { 'aria-labelledby': 'wrong' },
                h('h2', { id: 'wrong' }, 'Needs attention'),
                h('ul.problems', found.slice(0, mostProblems).map(shown)),
                found.length > mostProblems && h('p.soft', `and ${count(found.length - mostProblems, 'more problem')}`)),
            byNode.has('') && h('section', h('h2', 'Waiting for a node'), tiles(byNode.get(''), { small: isCrowded(), label: 'Tasks that wait for a node' })),
            h('section', { 'aria-labelledby': 'nodes' },
                h('h2', { id: 'nodes' }, 'Nodes'),
                h('div.nodes', cards)),
        ];
    });
}

const byName = (a, b) => names.compare(a.Description?.Hostname ?? '', b.Description?.Hostname ?? '');

function summary() {
    const running = [...live.services.values()].reduce((sum, service) => sum + (service.ServiceStatus?.RunningTasks ?? 0), 0);
    return `${count(running, 'task')} of ${count(live.services.size, 'service')} ${running === 1 ? 'runs' : 'run'} on ${count(live.nodes.size, 'node')}.`;
}

/** The slots by node, in the services' order. Those without a node are under ''. */
function placed() {
    const byNode = new Map();
    const services = [...live.services.values()].sort((a, b) => names.compare(a.Spec.Name, b.Spec.Name));
    for (const service of services) {
        for (const slot of slotsOf(live.tasksOf(service.ID))) {
            const id = slot.task.NodeID ?? '';
            byNode.has(id) ? byNode.get(id).push(slot) : byNode.set(id, [slot]);
        }
    }
    return byNode;
}

const names = new Intl.Collator('en', { numeric: true });

const shown = problem => h('li.sheet', { key: problem.id },
    h('p.what', h('a', { href: problem.href }, problem.subject), problem.text, problem.since && [' · ', time(problem.since)]),
    problem.reason && h('p.reason', problem.reason),
    problem.advice && h('p.soft', problem.advice),
    (problem.next || problem.givenUp) && h('p.soft', problem.givenUp ? `It is not tried again: ${problem.givenUp}.` : ['The next attempt is ', time(problem.next), '.']),
    problem.logs && h('p', h('a', { href: `/tasks/${problem.logs}` }, 'Show its last log lines')));

const nodeCard = (node, slots, hasTiles, met) => h('article.sheet.node', {
    key: node.ID, 'data-node': node.ID, met, class: node.Status.State === 'ready' ? '' : 'down', same: [node, isCrowded(), hasTiles, ...slots.flatMap(slot => [slot.task, slot.look, slot.reason])],
}, () => inNode(node, slots, hasTiles));

function inNode(node, slots, hasTiles) {
    const resources = node.Description?.Resources ?? {};
    const used = reserved(slots);
    const state = node.Status.State;
    return [
        h('header',
            h('h3', h('a', { href: `/nodes/${node.ID}` }, node.Description?.Hostname || node.ID)),
            node.ManagerStatus && h('span.tag', node.ManagerStatus.Leader ? 'leader' : 'manager'),
            state !== 'ready' && h('span.tag.fails', state),
            state === 'ready' && node.Status.Conditions?.length > 0 && h('span.tag.fails', count(node.Status.Conditions.length, 'condition')),
            node.Spec.Availability !== 'active' && h('span.tag.waits', node.Spec.Availability === 'drain' ? 'drained' : 'paused')),
        h('p.room', room(used.cpus, (resources.NanoCPUs ?? 0) / 1e9, cpus => `${Number(cpus.toFixed(1))} CPU`), room(used.memory, resources.MemoryBytes ?? 0, bytes => size(bytes, 1024))),
        !hasTiles ? h('p.soft', { style: { height: heightOf(slots.length) } }, count(slots.length, 'task')) : slots.length > 0 ? tiles(slots, { small: isCrowded(), label: `Tasks on ${node.Description?.Hostname}` }) : h('p.soft', 'No tasks'),
    ];
}

/** How much of a node its tasks reserve. That decides whether another task fits, not what they use. */
const room = (used, all, say) => h('span', { title: 'Reserved by its tasks, of what the node has' },
    h('meter', { min: 0, max: all || 1, value: used, 'aria-label': `${say(used)} of ${say(all)} reserved` }), used > 0 ? `${say(used)} of ${say(all)} reserved` : say(all));

function reserved(slots) {
    const sum = { cpus: 0, memory: 0 };
    for (const { task, look } of slots) {
        const wanted = look === 'ended' ? null : live.services.get(task.ServiceID)?.Spec.TaskTemplate?.Resources?.Reservations;
        sum.cpus += (wanted?.NanoCPUs ?? 0) / 1e9;
        sum.memory += wanted?.MemoryBytes ?? 0;
    }
    return sum;
}
