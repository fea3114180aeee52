// Splits a line of YAML for colouring. It looks at one line only, and the chunks always add up to the line.

const key = /^(\s*(?:- +)*)((?:"[^"]*"|'[^']*'|[^\s#"'[{][^\s:]*)(?=:(?:\s|$)))?/;
const value = new RegExp([
    /(?<comment>(?<=^|\s)#.*)/, /(?<string>(?<!\w)(?:"(?:\\.|[^"\\])*"|'[^']*'))/, /(?<number>(?<=\s)(?:\d[\d.]*|true|false|null)(?=\s*$))/,
].map(part => part.source).join('|'), 'g');

/** [{ text, kind }], where the kind is 'key', 'string', 'number', 'comment' or ''. */
export function yamlChunks(line) {
    const [start, indent, name = ''] = key.exec(line);
    const chunks = [{ text: indent, kind: '' }, { text: name, kind: 'key' }];
    let at = start.length;
    value.lastIndex = at;
    for (const found of line.matchAll(value)) {
        chunks.push({ text: line.slice(at, found.index), kind: '' });
        chunks.push({ text: found[0], kind: Object.keys(found.groups).find(kind => found.groups[kind] !== undefined) });
        at = found.index + found[0].length;
    }
    return [...chunks, { text: line.slice(at), kind: '' }].filter(chunk => chunk.text);
}
