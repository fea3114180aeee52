// A node: what it has, what runs on it, and whether it takes new tasks.
import { get, post } from '../lib/api.js';
import { live } from '../lib/live.js';
import { session } from '../lib/session.js';
import { quote } from '../lib/shell.js';
import { nodeName, slotsOf } from '../lib/tasks.js';
import { h } from '../lib/view.js';
import { count, size, time } from '../lib/words.js';
import { act, ask } from '../parts/dialog.js';
import { facts } from '../parts/facts.js';
import { legend, tiles } from '../parts/tile.js';
import { waiting } from '../parts/waiting.js';

export const title = view => nodeName(view.params.id);

export const open = view => view.show(() => {
    const node = live.nodes.get(view.params.id);
    if (!node)
        return waiting() ?? [h('h1', 'There is no such node'), h('p', 'It may have left the cluster. ', h('a', { href: '/' }, 'Show the cluster'))];
    const slots = [...Map.groupBy(live.tasksOn(node.ID), task => task.ServiceID).values()].flatMap(slotsOf);
    const { Description: about = {}, Spec: spec, Status: status } = node;
    return [
        h('header.head',
            h('div', h('h1', about.Hostname || node.ID), h('p',
                h('span.tag', { class: status.State === 'ready' ? 'runs' : 'fails' }, status.State), ' ',
                node.ManagerStatus ? (node.ManagerStatus.Leader ? 'leader of the managers' : 'manager') : 'worker',
                spec.Availability === 'drain' ? ' · takes no tasks' : spec.Availability === 'pause' ? ' · takes no new tasks' : '',
                status.SilentSince && [' · last heard of ', time(status.SilentSince)])),
            !session.readOnly && h('div.actions',
                spec.Availability === 'active'
                    ? h('button', { onclick: () => drain(node, slots) }, 'Drain')
                    : h('button', { onclick: () => act(`${about.Hostname} takes tasks again`, `orch node update --availability active ${quote(about.Hostname)}`, () => update(node, { Availability: 'active' })) }, 'Activate'))),
        status.State !== 'ready' && status.Message && h('p.problem', status.Message),
        status.Conditions?.length > 0 && h('section', { 'aria-labelledby': 'conditions' }, h('h2', { id: 'conditions' }, 'Conditions'),
            h('ul.problems', status.Conditions.map(condition => h('li.sheet', { key: `${condition.Type} ${condition.Subject}` },
                h('p.what', condition.Type, ' · ', time(condition.Since)), h('p.reason', condition.Message))))),
        h('section', { 'aria-labelledby': 'tasks' }, h('h2', { id: 'tasks' }, count(slots.length, 'task')),
            slots.length > 0 && [tiles(slots, { label: `Tasks on ${about.Hostname}` }), legend(new Set(slots.map(slot => slot.look)))]),
        h('section.columns',
            h('div', h('h2', 'What it has'), facts([
                ['Processors', `${(about.Resources?.NanoCPUs ?? 0) / 1e9} (${about.Platform?.Architecture})`],
                ['Memory', size(about.Resources?.MemoryBytes ?? 0, 1024)],
                ['Address', status.Addr], ['Release', about.Engine?.EngineVersion], ['Joined', time(node.CreatedAt)], ['ID', h('code', node.ID)],
            ])),
            h('div', h('h2', 'Labels'), Object.keys(spec.Labels ?? {}).length > 0
                ? facts(Object.entries(spec.Labels).map(([name, value]) => [name, value || 'set']))
                : h('p.soft', 'None. Services can ask for nodes with a label.'))),
    ];
});

async function update(node, change) {
    const now = await get(`/nodes/${node.ID}`);
    await post(`/nodes/${node.ID}/update`, { ...now.Spec, ...change }, { query: { version: now.Version.Index } });
}

const drain = (node, slots) => ask({
    title: `Drain ${nodeName(node.ID)}?`, text: `Its ${count(slots.length, 'task')} ${slots.length === 1 ? 'moves' : 'move'} to other nodes, if they have room, and it gets no new ones until you activate it.`,
    action: 'Drain', same: `orch node update --availability drain ${quote(nodeName(node.ID))}`, done: `${nodeName(node.ID)} is drained`,
    run: () => update(node, { Availability: 'drain' }),
});
