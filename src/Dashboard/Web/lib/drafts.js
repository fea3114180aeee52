// The unfinished inputs of forms. A draft outlasts its page, a reload and the end of a session, until the browser's tab is closed.
// Only the page's memory has its passwords.
import { maskLines, maskStackFile } from './masking.js';
import { session } from './session.js';

const inMemory = new Map();

/** Returns { whole, saved, save, clear }. `whole` is the draft with its passwords, and a reload leaves only `saved`. */
export function draftOf(form) {
    const key = `draft ${session.user} ${form}`;
    return {
        whole: inMemory.get(key),
        saved: JSON.parse(sessionStorage.getItem(key)),
        save: (whole, saved) => {
            inMemory.set(key, whole);
            sessionStorage.setItem(key, JSON.stringify(saved));
        },
        clear: () => {
            inMemory.delete(key);
            sessionStorage.removeItem(key);
        },
    };
}

/** A stack file without its passwords. A password that `original` has too is saved as the number of its line there. */
export function saveText(text, original) {
    const [lines, known] = [text.split('\n'), original.split('\n')];
    const saved = maskLines(text).map((masked, i) => ({ masked, at: masked === lines[i] ? -1 : known.indexOf(lines[i]) }));
    return { original: maskStackFile(original), lines: saved };
}

/** The passwords that are not in `original`, and all of them if that has changed, stay hidden until the user types them again. */
export function restoreText(saved, original) {
    const known = saved.original === maskStackFile(original) ? original.split('\n') : [];
    return saved.lines.map(({ masked, at }) => known[at] ?? masked).filter(line => line !== null).join('\n');
}
