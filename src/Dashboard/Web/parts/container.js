// What the pages of a task and of a container share: usage, log, terminal and files.
import { go } from '../lib/navigation.js';
import { session } from '../lib/session.js';
import { h } from '../lib/view.js';
import { files } from './files.js';
import { log } from './log.js';
import { terminal } from './terminal.js';
import { usage } from './usage.js';

/**
 * Returns a function that draws the parts of a container: inside(view, id)({ isRunning }). The address tells which part is open, so that a
 * link leads to it.
 */
export function inside(view, id, logPath = `/containers/${id}/logs`) {
    let charts = null;
    return ({ isRunning, hasContainer = true }) => {
        if (isRunning)
            charts ??= usage(id, view.signal, view.refresh);
        const parts = [
            ['log', 'Log', () => log(logPath, { isOver: () => !isRunning })],
            isRunning && !session.readOnly && ['terminal', 'Terminal', () => terminal(id)],
            hasContainer && !session.readOnly && ['files', 'Files', () => files(view, id)],
        ].filter(Boolean);
        const open = parts.find(([name]) => name === view.query.get('show')) ?? parts[0];
        return [
            isRunning && charts(),
            h('div.tabs', { role: 'tablist', 'aria-label': 'Parts', onkeydown: move }, parts.map(([name, text]) => h('a', {
                key: name, href: `${view.path}?show=${name}`, role: 'tab', id: `tab-${name}`, 'aria-controls': 'part',
                'aria-selected': String(name === open[0]), tabindex: name === open[0] ? 0 : -1,
            }, text))),
            h('section', { id: 'part', key: `part ${open[0]}`, role: 'tabpanel', 'aria-labelledby': `tab-${open[0]}` }, open[2]()),
        ];
    };
}

function move(event) {
    const next = { ArrowRight: 'nextElementSibling', ArrowLeft: 'previousElementSibling' }[event.key];
    if (next && event.target[next]) {
        go(event.target[next].getAttribute('href'));
        event.target[next].focus();
    }
}
