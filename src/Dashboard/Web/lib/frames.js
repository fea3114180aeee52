// The Engine API's stream of stdout and stderr. Each frame has a header of 8 bytes: the kind, three zeros and the length.
const errorKind = 3;
const noticeKind = 4;
const scopeKind = 5;

/**
 * The lines of a log: { isError, text }, { notice } for a sentence about missing lines, and { scope } for one about what a search
 * reads. A container with a terminal has no frames, which the content type tells.
 */
export async function* logLines(answer) {
    const isFramed = answer.headers.get('Content-Type')?.includes('multiplexed');
    const reader = answer.body.getReader();
    const texts = { 1: new Lines(), 2: new Lines() };
    let held = new Uint8Array(0);
    for (;;) {
        const { value, done } = await reader.read();
        if (done)
            break;
        if (!isFramed) {
            yield* texts[1].add(value, false);
            continue;
        }
        const bytes = join(held, value);
        let at = 0;
        while (bytes.length - at >= 8) {
            const length = new DataView(bytes.buffer, bytes.byteOffset + at + 4, 4).getUint32(0);
            if (bytes.length - at - 8 < length)
                break;
            const body = bytes.subarray(at + 8, at + 8 + length);
            if (bytes[at] === errorKind)
                throw new Error(new TextDecoder().decode(body));
            if (bytes[at] === noticeKind)
                yield { notice: new TextDecoder().decode(body).trimEnd() };
            else if (bytes[at] === scopeKind)
                yield { scope: new TextDecoder().decode(body).trimEnd() };
            else
                yield* texts[bytes[at] === 2 ? 2 : 1].add(body, bytes[at] === 2);
            at += 8 + length;
        }
        held = bytes.slice(at);
    }
    for (const [kind, lines] of Object.entries(texts))
        yield* lines.end(kind === '2');
}

/** Joins pieces to lines, as a frame may end within one. */
class Lines {
    #decoder = new TextDecoder();
    #rest = '';

    *add(bytes, isError) {
        const parts = (this.#rest + this.#decoder.decode(bytes, { stream: true })).split('\n');
        this.#rest = parts.pop();
        for (const text of parts)
            yield { isError, text };
    }

    *end(isError) {
        if (this.#rest)
            yield { isError, text: this.#rest };
    }
}

function join(a, b) {
    if (a.length === 0)
        return b;
    const both = new Uint8Array(a.length + b.length);
    both.set(a);
    both.set(b, a.length);
    return both;
}
