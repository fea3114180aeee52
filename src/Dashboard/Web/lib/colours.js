// Escape codes in logs. Colours are shown in the page's own colours, and every other code is dropped: text cannot move a cursor here, set a
// title or make a link.
// eslint-disable-next-line no-control-regex
const codes = /\x1b(?:\[([0-9;]*)m|\[[0-?]*[ -/]*[@-~]|[\]PX^_][^\x07\x1b]*(?:\x07|\x1b\\)?|[ -/]*[0-~])|[\x00-\x08\x0b-\x1f\x7f]/g;

/** Splits a line into pieces of one style: [{ text, style }]. The style is a list of class names, or ''. */
export function coloured(line) {
    const pieces = [];
    let style = { colour: '', isBold: false };
    let at = 0;
    const take = end => end > at
        && pieces.push({ text: line.slice(at, end), style: `${style.colour} ${style.isBold ? 'bold' : ''}`.trim() });
    for (const code of line.matchAll(codes)) {
        take(code.index);
        at = code.index + code[0].length;
        if (code[1] !== undefined)
            style = change(style, code[1].split(';').map(Number));
    }
    take(line.length);
    return pieces;
}

function change(style, numbers) {
    const next = { ...style };
    for (let i = 0; i < numbers.length; i++) {
        const number = numbers[i];
        if (number === 0)
            Object.assign(next, { colour: '', isBold: false });
        else if (number === 1)
            next.isBold = true;
        else if (number === 22)
            next.isBold = false;
        else if ((number >= 30 && number <= 37) || (number >= 90 && number <= 97))
            next.colour = `c${number % 10}`;
        else if (number === 39)
            next.colour = '';
        else if (number === 38 || number === 48)
            i += numbers[i + 1] === 5 ? 2 : 4; // 256 or true colours: the page has no equals
    }
    return next;
}
