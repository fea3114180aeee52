// The unfinished inputs of forms. A draft outlasts its page, a reload and the end of a session, until the browser's tab is closed.
// Any part of a file may be a password. So the browser stores only encrypted drafts, and gets their key with each login.
import { session } from './session.js';

const ivBytes = 12;

/** By the names under which they are stored. */
const drafts = new Map();

/** A later state of a draft must not be stored before an earlier one. */
let writing = Promise.resolve();

const prefix = () => `draft ${session.user} `;
const decode = text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0));
const encode = bytes => btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));
const importKey = () => crypto.subtle.importKey('raw', decode(session.draftKey), 'AES-GCM', false, ['encrypt', 'decrypt']);

async function store(name, text) {
    const iv = crypto.getRandomValues(new Uint8Array(ivBytes));
    const sealed = await crypto.subtle.encrypt({ name: 'AES-GCM', iv }, await importKey(), new TextEncoder().encode(text));
    sessionStorage.setItem(name, encode([...iv, ...new Uint8Array(sealed)]));
}

async function load(name) {
    const bytes = decode(sessionStorage.getItem(name));
    const text = await crypto.subtle.decrypt({ name: 'AES-GCM', iv: bytes.slice(0, ivBytes) }, await importKey(), bytes.slice(ivBytes));
    drafts.set(name, JSON.parse(new TextDecoder().decode(text)));
}

const write = run => writing = writing.then(run).catch(reportError);

/** Call it once, when the user is known. A draft from before a restart of "orch dashboard" has another key, and stays unread. */
export const loadDrafts = () => Promise.allSettled(Object.keys(sessionStorage).filter(name => name.startsWith(prefix())).map(load));

/** Returns { draft, save, clear }. `draft` is undefined if the form has none. A reload loses each member with the name `value`. */
export function draftOf(form) {
    const name = prefix() + form;
    return {
        draft: drafts.get(name),
        save: draft => {
            const text = JSON.stringify(draft, (member, value) => member === 'value' ? '' : value);
            drafts.set(name, draft);
            write(() => store(name, text));
        },
        clear: () => {
            drafts.delete(name);
            write(() => sessionStorage.removeItem(name));
        },
    };
}
