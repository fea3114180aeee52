// Quoting for the commands that the pages offer for copying, by the rules of src/Shared/Model/Formats/ShellQuoting.cs.

const controls = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
const notation = control => ({ '\n': '\\n', '\r': '\\r', '\t': '\\t' })[control] ?? `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** The text as one word of a shell. Every value in a command goes through this. */
export const quote = text => /^(?!=)[\w@%+=:,./-]+$/.test(text) ? String(text)
    : `'${String(text).replace(/['\\]/g, "'\\$&'").replace(controls, control => `'$'${notation(control)}''`)}'`;
