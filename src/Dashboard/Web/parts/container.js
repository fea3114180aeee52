// The parts that the pages of a task and of a container share: usage, log, terminal and files.
import { h } from '../lib/view.js';
import { followFiles } from './files.js';
import { tabs } from './layout.js';
import { log } from './log.js';
import { followStats } from './stats.js';
import { terminal } from './terminal.js';

/**
 * Returns a function that draws the parts: inside(view, id, source)({ isRunning, mayEnter, history }).
 *   source    of its log
 *   mayEnter  whether the user may open a terminal and files
 *   history   charts of CPU and memory that reach further back than the live ones
 */
export function inside(view, id, source) {
    let stats = null;
    let shown = {};
    const files = followFiles(view, id, () => shown.mayEnter && view.query.get('show') === 'files');
    return ({ isRunning, mayEnter, history = [] }) => {
        shown = { isRunning, mayEnter };
        if (isRunning)
            stats ??= followStats(view, id, () => shown.isRunning);
        const charts = [...history.length === 0 && isRunning ? stats.resources() : history, ...isRunning ? stats.network() : []];
        return [
            charts.length > 0 && h('div.charts', { key: 'charts' }, charts),
            tabs(view, [
                ['log', 'Logs', () => log(source, { isOver: !isRunning })],
                isRunning && mayEnter && ['terminal', 'Terminal', () => terminal(id)],
                mayEnter && ['files', 'Files', files],
            ]),
        ];
    };
}
