// Tasks as tiles. The colour shows what a task does, and so do its sign and its name for a screen reader.
import { taskPath } from '../lib/paths.js';
import { replicasOf } from '../lib/states.js';
import { lookWords, nodeName, slotsOf, taskName } from '../lib/tasks.js';
import { h } from '../lib/view.js';

const signs = { fails: '!', waits: '…', starts: '↻', stops: '↓', ended: '✓' };

/** With more tasks, a row shows the share of each look instead of single tasks. */
const maxSquares = 8;

/** The tiles of slots, as one stop of the Tab key: the arrow keys move between them. `isOld` marks those of an earlier version. */
export const tiles = (slots, { small = false, showsNode = false, label, isOld = () => false } = {}) =>
    h('ul.tiles', { class: small ? 'small' : null, 'aria-label': label, onkeydown: move },
        slots.map((slot, at) => tile(slot, { small, showsNode, isFirst: at === 0, isOld: isOld(slot) })));

function tile({ task, number, look, reason }, { small, showsNode, isFirst, isOld }) {
    return h('li', { key: task.ID, same: [task, look, reason, small, isFirst, isOld] }, () => {
        const text = `${taskName(task)} is ${lookWords[look]}${reason ? `: ${reason}` : ''}`;
        const name = showsNode ? [number && `#${number}`, task.NodeID && nodeName(task.NodeID)].filter(Boolean).join(' · ')
            : taskName(task);
        return h(`a.tile.${look}`, { href: taskPath(task.ID), title: text, 'aria-label': small ? text : null, tabindex: isFirst ? 0 : -1 },
            !small && [h('span.sign', { role: 'img', 'aria-label': lookWords[look] }, signs[look]), name, isOld && h('small', 'old')]);
    });
}

function move(event) {
    const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
    const item = event.target.closest('li');
    const next = step && (step > 0 ? item.nextElementSibling : item.previousElementSibling)?.firstElementChild;
    if (!next)
        return;
    event.preventDefault();
    next.focus();
}

/** The number of slots with each look, in words: '3 running, 1 failing'. */
export const tally = slots => shares(slots).map(([look, number]) => `${number.toLocaleString('en')} ${lookWords[look]}`).join(', ');

const shares = slots =>
    Object.keys(lookWords).map(look => [look, slots.filter(slot => slot.look === look).length]).filter(([, n]) => n > 0);

/** The replicas of services in one line: '2/3', and a square for each. */
export function replicas(services) {
    const [running, wanted] = replicasOf(services);
    const slots = services.flatMap(slotsOf);
    const isCompleted = wanted === 0 && slots.some(slot => slot.look === 'ended');
    return h('span.replicas', { title: tally(slots) },
        h('span.number', isCompleted ? 'done' : `${running}/${wanted}`),
        h('span.squares', { class: slots.length > maxSquares ? 'joined' : null, 'aria-hidden': 'true' }, slots.length > maxSquares
            ? shares(slots).map(([look, number]) => h(`span.tile.${look}`, { key: look, style: { flex: number } }))
            : slots.map(slot => h(`span.tile.${slot.look}`))));
}
