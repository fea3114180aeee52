// The last lines of the task whose end explains a problem.
import { coloured } from '../lib/colours.js';
import { changed } from '../lib/live.js';
import { outputLog } from '../lib/logsources.js';
import { mask } from '../lib/masking.js';
import { h } from '../lib/view.js';

const maxLines = 5;
const maxLineLength = 300;
const maxLogs = 50;
const retryDelay = 10_000;

/** A stack trace pushes its message out of the last lines, so more are read. */
const readLines = 60;
const message = /^(?!\s|#\d).*(?:error|exception|fatal|panic)/i;

/** { task, lines, error, retryAt } by the key of a problem or a deploy. A task's lines stay until those of the next one are read. */
const logs = new Map();

export function lastLines(key, task) {
    if (logs.get(key)?.task !== task || Date.now() > logs.get(key).retryAt)
        read(key, task);
    const { lines = [], error } = logs.get(key);
    return error ? h('p.soft', { key: 'log error' }, `Cannot read the task’s logs: ${error}`)
        : lines.length > 0 && h('pre.output', { key: 'log' }, lines.join('\n'));
}

async function read(key, task) {
    if (!logs.has(key) && logs.size >= maxLogs)
        logs.delete(logs.keys().next().value);
    const log = { task, lines: logs.get(key)?.lines };
    logs.set(key, log);
    try {
        const lines = [];
        for await (const { text } of await outputLog(`/tasks/${task}/logs`).read({ tail: readLines, notices: 0 }))
            lines.push(plain(text));
        const at = lines.findLastIndex(line => message.test(line));
        log.lines = at < 0 || at >= lines.length - maxLines ? lines.slice(-maxLines)
            : [...lines.slice(at, at + 2), '…', ...lines.slice(2 - maxLines)];
    } catch (failure) {
        Object.assign(log, { error: failure.message, retryAt: Date.now() + retryDelay });
    }
    changed();
}

/** The line is masked before it is cut, because half a URL is not recognised. */
function plain(line) {
    const text = mask(coloured(line).map(chunk => chunk.text).join(''));
    return text.length > maxLineLength ? `${text.slice(0, maxLineLength)}…` : text;
}
