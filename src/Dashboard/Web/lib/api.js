// Calls of the Engine API. The server passes them on with the credentials of the person who started it.

/** An answer that is an error. Its message is a sentence for people. */
export class Refusal extends Error {
    constructor(status, message, problems = []) {
        super(message);
        this.status = status;
        this.problems = problems;
    }
}

/** The sentences of a failure. A refusal's message mostly repeats its problems, and is then left out. */
export function sentencesOf({ message, problems = [] }) {
    const isField = where => /^[A-Z][^: ]*$/.test(where); // of the API, which no form shows
    const lines = problems.map(one => one.Where && !isField(one.Where) ? `${one.Where}: ${one.Message}` : one.Message);
    return problems.some(one => message.includes(one.Message)) ? lines : [message, ...lines];
}

/** The parameters that are repeated for each item of a list. Other lists are sent as JSON. */
const lists = ['accept', 'service', 'route'];

function address(path, query = {}) {
    const parameters = Object.entries(query).filter(([, value]) => value !== undefined && value !== null)
        .flatMap(([name, value]) => lists.includes(name) ? [value].flat().map(one => [name, one]) : [[name, value]])
        .map(([name, value]) => `${name}=${encodeURIComponent(typeof value === 'object' ? JSON.stringify(value) : value)}`);
    return path + (parameters.length ? `?${parameters.join('&')}` : '');
}

/** Sends a call and returns the answer, whose body has not been read. */
export async function open(method, path, { body, signal, query, headers } = {}) {
    const isPlain = body === undefined || typeof body === 'string' || body instanceof Blob;
    let answer;
    try {
        answer = await fetch(address(path, query), {
            method, signal, body: isPlain ? body : JSON.stringify(body),
            headers: { ...(isPlain ? {} : { 'Content-Type': 'application/json' }), ...headers },
        });
    } catch (failure) {
        if (signal?.aborted)
            throw failure;
        throw new Refusal(0, location.protocol === 'https:' ? 'The dashboard is not responding.'
            : 'The dashboard is not responding. Is "orch dashboard" still running?');
    }
    if (answer.ok)
        return answer;
    const text = await answer.text();
    let told;
    try {
        told = JSON.parse(text);
    } catch {
        told = { message: text || `The request failed with HTTP ${answer.status} ${answer.statusText}` };
    }
    throw new Refusal(answer.status, told.message, told.Problems ?? []);
}

/** Calls below /own/ are answered by the dashboard's server, all others by the daemon. */
const whole = path => path.startsWith('/own/') ? path : `/api${path}`;

/**
 * The same for an answer that goes on: follow('/events', { signal }). It comes over a WebSocket, because a browser opens only six other
 * connections to a host, for all its tabs together.
 */
export const follow = (path, { query, signal }) => new Promise((resolve, reject) => {
    const socket = new WebSocket(new URL(address(whole(path), query), location).href.replace(/^http/, 'ws'));
    socket.binaryType = 'arraybuffer';
    let isOpen = false;
    let body;
    const stream = new ReadableStream({ start: controller => body = controller, cancel: () => socket.close() });
    const leave = () => {
        isOpen ? body.error(signal.reason) : reject(signal.reason);
        isOpen = true;
        socket.close();
    };
    signal?.addEventListener('abort', leave, { once: true });
    socket.onmessage = event => {
        if (signal?.aborted)
            return;
        if (isOpen) {
            body.enqueue(new Uint8Array(event.data));
            return;
        }
        isOpen = true;
        resolve({ headers: new Headers({ 'Content-Type': new TextDecoder().decode(event.data) }), body: stream });
    };
    socket.onclose = () => {
        signal?.removeEventListener('abort', leave);
        if (signal?.aborted)
            return;
        if (isOpen)
            body.close();
        else
            open('GET', whole(path), { query, signal }).then(resolve, reject); // a refused WebSocket tells no reason
    };
});

async function read(answer) {
    const text = await answer.text();
    return text ? JSON.parse(text) : null;
}

/** get('/services/web'): the answer's JSON. */
export const get = async (path, options) => read(await open('GET', `/api${path}`, options));
export const post = async (path, body, options) => read(await open('POST', `/api${path}`, { body, ...options }));
export const put = async (path, body, options) => read(await open('PUT', `/api${path}`, { body, ...options }));
export const remove = async (path, options) => read(await open('DELETE', `/api${path}`, options));

/** The lines of an answer that goes on, each parsed as JSON. */
export async function* lines(answer) {
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    let rest = [];
    for (;;) {
        const { value, done } = await reader.read();
        if (done) {
            if (rest.join('').trim())
                yield JSON.parse(rest.join(''));
            return;
        }
        const parts = value.split('\n');
        while (parts.length > 1) {
            const line = rest.join('') + parts.shift();
            rest = [];
            if (line.trim())
                yield JSON.parse(line);
        }
        rest.push(parts[0]);
    }
}
