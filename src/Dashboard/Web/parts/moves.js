// The moves of a rebalancing: those of a preview, or those of the present or last run.
import { get } from '../lib/api.js';
import { live } from '../lib/live.js';
import { poll } from '../lib/poll.js';
import { mayReadCluster } from '../lib/session.js';
import { h } from '../lib/view.js';
import { capitalized } from '../lib/words.js';
import { tag } from './layout.js';
import { table } from './table.js';

const tones = { waiting: 'ended', moving: 'starts', done: 'runs', failed: 'fails', skipped: 'ended' };

export const isActive = run => (run?.Moves ?? []).some(move => move.State === 'waiting' || move.State === 'moving');

export const followRebalance = ({ signal }) =>
    poll(() => get('/orch/rebalance', { signal }), { every: 3_000, signal, isWanted: () => live.isKnown && mayReadCluster() });

export const moveTable = (id, moves, hasBegun) => table(id, moves, [
    { name: 'Task', class: 'nowrap', show: move => `${move.ServiceName}.${move.Slot}` },
    { name: 'From', class: 'nowrap', show: move => move.FromName },
    { name: 'To', class: 'nowrap', show: move => move.ToName },
    hasBegun && { name: 'State', show: move => tag({ word: capitalized(move.State), tone: tones[move.State] }) },
    { name: 'Reason', show: move => h('span.soft', move.Error ?? move.Reason) },
], { key: move => move.TaskID, empty: 'No tasks need to move.' });
