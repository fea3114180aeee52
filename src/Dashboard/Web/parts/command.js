// The command that does the same, to copy.
import { h } from '../lib/view.js';

export const copyButton = (text, title, label = title) => h('button', {
    type: 'button', title, 'aria-label': label,
    onclick: async event => {
        const button = event.currentTarget;
        await navigator.clipboard.writeText(text);
        button.textContent = 'Copied';
        setTimeout(() => button.textContent = 'Copy', 1500);
    },
}, 'Copy');

/** Shows a command with a button that copies it. */
export const command = text =>
    h('div.command', { key: `command ${text}` }, h('code', text), copyButton(text, 'Copy this command', `Copy: ${text}`));
