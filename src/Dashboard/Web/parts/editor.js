// A text field for a YAML file, with colours, numbered lines and marks. Tab leaves it, as everywhere on the page.
// The field's own text is transparent: the coloured copy below it is what the user sees, and gives the field its size.
import { h, unmasked } from '../lib/view.js';
import { yamlChunks } from '../lib/yaml.js';

const colouredLines = (text, marks) => text.split('\n').map((line, i) => {
    const isMarked = marks.includes(i + 1);
    return h('div', { same: [line, isMarked], class: isMarked ? 'marked' : null },
        () => yamlChunks(line).map(({ text: chunk, kind }) => h('span', { class: kind || null }, unmasked(chunk))));
});

/** A file to read. Its text is shown as it is, so the caller masks it. */
export const listing = (text, label) =>
    h('div.editor', { key: 'listing', tabindex: 0, role: 'region', 'aria-label': label }, h('div.code', h('pre', colouredLines(text, []))));

/** `marks` are the numbers of lines with a problem, and `ontext` gets the text after each change. */
export const editor = ({ id, text, label, marks = [], ontext }) => h('div.editor', { key: `editor ${id}` }, h('div.code',
    h('pre', { 'aria-hidden': 'true' }, colouredLines(text, marks)),
    h('textarea', {
        id, value: text, 'aria-label': label, spellcheck: 'false', autocapitalize: 'off', wrap: 'off',
        oninput: event => ontext(event.target.value), onkeydown: indent,
        onscroll: event => event.target.scrollTo(0, 0), // the copy grows a frame later, and the box around both scrolls
    })));

/** A new line begins as far to the right as the one before it. */
function indent(event) {
    if (event.key !== 'Enter' || event.ctrlKey || event.metaKey)
        return;
    const { value, selectionStart: at } = event.target;
    const spaces = /^ */.exec(value.slice(value.lastIndexOf('\n', at - 1) + 1, at))[0];
    if (spaces) {
        event.preventDefault();
        document.execCommand('insertText', false, `\n${spaces}`); // keeps the browser's undo, which setting the value would end
    }
}

/** Puts the cursor at a position of the text. Lines and columns count from 1. */
export function goTo(id, line, column) {
    const field = document.getElementById(id);
    const start = field.value.split('\n').slice(0, line - 1).reduce((sum, one) => sum + one.length + 1, 0) + column - 1;
    field.focus({ preventScroll: true });
    field.setSelectionRange(start, start);
    field.previousElementSibling.children[line - 1]?.scrollIntoView({ block: 'center' });
}
