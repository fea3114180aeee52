// Times relative to now, which stay true while they are shown.
import { h } from '../lib/view.js';
import { span } from '../lib/words.js';

function relative(at) {
    const seconds = (Date.now() - at) / 1000;
    return Math.abs(seconds) < 5 ? 'just now' : seconds > 0 ? `${span(seconds)} ago` : `in ${span(-seconds)}`;
}

const shown = new Set();
setInterval(() => {
    if (!document.hidden)
        shown.forEach(update => update());
}, 1000);

function ticking(text, say) {
    const at = Date.parse(text);
    if (!(at > 0))
        return null;
    return h('time', {
        key: `time ${text}`, datetime: text, title: new Date(at).toLocaleString(),
        own: element => {
            const update = () => {
                if (element.textContent !== say(at))
                    element.textContent = say(at);
            };
            update();
            shown.add(update);
            return () => shown.delete(update);
        },
    });
}

/** '3 minutes ago', 'in 2 days'. The exact time is in its title. */
export const time = text => ticking(text, relative);

/** 'in 20 seconds', and 'now' from then on. */
export const due = text => ticking(text, at => at - Date.now() < 1000 ? 'now' : `in ${span((at - Date.now()) / 1000)}`);
