// Rebalancing. The moves are shown first, and the manager refuses others than those.
import { get, post, remove } from '../lib/api.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { act, ask } from '../parts/dialog.js';
import { done, refused } from '../parts/message.js';
import { moveTable } from '../parts/moves.js';

const maxMoves = 50;
const maxStays = 10;

export async function rebalance() {
    let preview;
    try {
        preview = await get('/orch/rebalance/preview');
    } catch (failure) {
        refused(failure);
        return;
    }
    const { Moves: moves = [], Stays: stays = [] } = preview;
    if (moves.length === 0) {
        done(`No tasks need to move${stays.length > 0 ? `; ${count(stays.length, 'service')} cannot move` : ''}`,
            'orch rebalance --dry-run');
        return;
    }
    ask({
        title: `Move ${count(moves.length, 'task')}?`, action: 'Rebalance', isWide: true,
        text: 'Each new task receives traffic before the old task stops. Only a few tasks move at a time.',
        fields: () => [
            moveTable('preview', moves.slice(0, maxMoves), false),
            moves.length > maxMoves && h('p.soft', `and ${count(moves.length - maxMoves, 'more move')}`),
            stays.slice(0, maxStays).map(stay => h('p.soft', h('b', stay.ServiceName), ` is not moved: ${stay.Reason}`)),
            stays.length > maxStays && h('p.soft', `and ${count(stays.length - maxStays, 'more service')}`),
        ],
        note: preview.IsPartial && 'This is the maximum number of moves for one run. Rebalance again when it has finished.',
        same: 'orch rebalance', done: 'Rebalancing started',
        run: () => post('/orch/rebalance', { Digest: preview.Digest }),
    });
}

export const cancelRebalance = () => act('Rebalancing cancelled', 'orch rebalance --cancel', () => remove('/orch/rebalance'));
