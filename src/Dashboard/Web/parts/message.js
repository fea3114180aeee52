// Short messages about what was done, with the command that does the same.
import { sentencesOf } from '../lib/api.js';
import { changed } from '../lib/live.js';
import { h } from '../lib/view.js';
import { command } from './command.js';

const longestShown = 12_000;
let messages = [];
let last = 0;

/** Tells that something was done: done('web now has 3 replicas', 'orch service scale web=3'). */
export const done = (text, same) => add({ text, same });

/** Tells the warnings of something that was done. They stay until the user closes them. */
export const warned = (text, more) => add({ text, more });

/** Tells that something was refused. It stays until the user closes it. */
export function refused(failure) {
    const [text, ...more] = sentencesOf(failure);
    add({ text, more, isBad: true });
}

export const drawMessages = () =>
    messages.map(one => h('div.message', { key: one.id, class: one.isBad ? 'bad' : '', role: one.isBad ? 'alert' : null },
    h('p', one.text),
    one.more?.length > 0 && h('ul', one.more.map(line => h('li', line))),
    one.same && command(one.same),
    h('button.close', { 'aria-label': 'Close this message', onclick: () => close(one) }, '×')));

function add(message) {
    message.id = ++last;
    messages = [...messages.slice(-3), message];
    if (!message.more)
        setTimeout(() => close(message), longestShown);
    changed();
}

function close(message) {
    messages = messages.filter(one => one !== message);
    changed();
}
