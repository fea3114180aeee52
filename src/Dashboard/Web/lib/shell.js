// Quoting for the commands that the pages offer for copying, by the rules of src/Shared/Model/Formats/ShellQuoting.cs.

const controls = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu;
const notation = control =>
    ({ '\n': '\\n', '\r': '\\r', '\t': '\\t' })[control] ?? `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`;

/** The text as one word of a shell. Every value in a command goes through this. */
export const quote = text => /^(?!=)[\w@%+=:,./-]+$/.test(text) ? String(text)
    : `'${String(text).replace(/['\\]/g, "'\\$&'").replace(controls, control => `'$'${notation(control)}''`)}'`;

const wordPart = /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)|([^\s'"\\]+)|(\s+)|(.)/gs;

/** The words of a command line, with a shell's quotes and backslashes. Nothing is expanded. */
export function splitWords(line) {
    const words = [null];
    for (const [, single, double, escaped, plain, space, stray] of line.matchAll(wordPart)) {
        if (stray)
            throw new Error(`The command has an unmatched ${stray} character.`);
        if (space)
            words.push(null);
        else
            words.push((words.pop() ?? '') + (single ?? double?.replace(/\\(["\\$`])/g, '$1') ?? escaped ?? plain));
    }
    return words.filter(word => word !== null);
}

/** The line that splitWords() reads as these words. Unlike quote(), it keeps line breaks as they are. */
export const joinWords = words => words.map(word => /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`).join(' ');
