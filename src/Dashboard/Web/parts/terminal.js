// A shell in a container: xterm.js, and a WebSocket that carries keys and screen.
/* global XtermBlazor */
import { open, post } from '../lib/api.js';
import { h } from '../lib/view.js';

/** The best shell that the image has. */
const shell = ['sh', '-c', 'if command -v bash >/dev/null; then exec bash; else exec sh; fi'];

let loading;

/**
 * terminal(container): the container's id or its task's. `leave` is called before each further shell, and returns true if the page has
 * gone on to another container instead.
 */
export const terminal = (container, leave = () => false) => h('div.terminal', {
    key: `terminal ${container}`, own: element => {
        const session = new Session(element, container, leave);
        return () => session.end();
    },
});

class Session {
    #container;
    #leave;
    #state = document.createElement('p');
    #place = document.createElement('div');
    #screen;
    #socket;
    #sheets = [];
    #size = new ResizeObserver(() => this.#fit());
    #exec = '';
    #isOver = false;

    constructor(element, container, leave) {
        [this.#container, this.#leave] = [container, leave];
        this.#state.setAttribute('role', 'status');
        this.#place.className = 'screen';
        element.append(this.#state, this.#place);
        this.#begin();
    }

    end() {
        this.#isOver = true;
        this.#size.disconnect();
        this.#socket?.close();
        if (this.#screen)
            XtermBlazor.disposeTerminal(this.#id);
        document.adoptedStyleSheets = document.adoptedStyleSheets.filter(sheet => !this.#sheets.includes(sheet));
    }

    #id = crypto.randomUUID();

    async #begin() {
        this.#say('Opening a shell…');
        try {
            await (loading ??= load());
            this.#exec = (await post(`/containers/${this.#container}/exec`,
                { AttachStdin: true, AttachStdout: true, AttachStderr: true, Tty: true, Cmd: shell, Env: ['TERM=xterm-256color'] })).Id;
        } catch (failure) {
            loading = failure.status === undefined ? undefined : loading;
            this.#say(failure.message, 'Try again');
            return;
        }
        if (!this.#isOver)
            this.#connect();
    }

    #connect() {
        this.#show();
        const socket = this.#socket = new WebSocket(
            `${location.protocol === 'https:' ? 'wss' : 'ws'}://${location.host}/terminal/${this.#exec}`);
        socket.binaryType = 'arraybuffer';
        let wasOpen = false;
        socket.onopen = () => {
            wasOpen = true;
            this.#say('');
            this.#fit();
            this.#screen.focus();
        };
        socket.onmessage = event => this.#screen.write(new Uint8Array(event.data));
        socket.onclose = async () => {
            if (this.#isOver)
                return;
            // A refused WebSocket tells no reason. The same address without one does.
            const why = wasOpen ? 'The shell has exited.'
                : await open('GET', `/terminal/${this.#exec}`).then(() => '', failure => failure.message);
            this.#say(why, 'Open a new shell');
        };
    }

    #show() {
        if (this.#screen) {
            this.#screen.reset();
            return;
        }
        XtermBlazor.registerTerminal(this.#id, this.#place, {
            fontFamily: getComputedStyle(document.body).getPropertyValue('--code'), fontSize: 13, scrollback: 5000, screenReaderMode: true,
            theme: { background: '#14191b', foreground: '#dfe6e7' }, documentOverride: withoutInlineStyle(this.#sheets),
        }, []);
        this.#screen = XtermBlazor.getTerminalById(this.#id);
        this.#screen.onData(keys => this.#socket?.readyState === WebSocket.OPEN && this.#socket.send(keys));
        this.#size.observe(this.#place);
    }

    /** Makes as many rows and columns as there is room for, and tells the program. */
    #fit() {
        const cell = this.#screen?._core._renderService.dimensions.css.cell; // as xterm.js' own addon for this does
        if (!cell?.width || this.#socket?.readyState !== WebSocket.OPEN)
            return;
        const columns = Math.max(20, Math.floor((this.#place.clientWidth - 16) / cell.width));
        const rows = Math.max(5, Math.floor(this.#place.clientHeight / cell.height));
        if (columns !== this.#screen.cols || rows !== this.#screen.rows)
            this.#screen.resize(columns, rows);
        post(`/exec/${this.#exec}/resize`, undefined, { query: { h: rows, w: columns } }).catch(() => null); // the shell has just ended
    }

    #say(text, again) {
        this.#state.textContent = text;
        this.#state.hidden = !text;
        if (!again)
            return;
        const button = document.createElement('button');
        button.textContent = again;
        button.onclick = () => this.#leave() || this.#begin();
        this.#state.append(' ', button);
    }
}

/** The package's file is made for Blazor, which it calls on every event. Nothing here listens on that side. */
async function load() {
    globalThis.DotNet ??= { invokeMethod: () => true, invokeMethodAsync: async () => null };
    const style = document.createElement('link');
    style.rel = 'stylesheet';
    style.href = '/web/xterm/xterm.css';
    document.head.append(style);
    await import('/web/xterm/xterm.js');
}

/** xterm.js writes its style into elements of the page, which the page's policy forbids: they become style sheets of the document. */
function withoutInlineStyle(sheets) {
    const make = name => {
        const element = document.createElement(name === 'style' ? 'span' : name);
        if (name === 'style') {
            const sheet = new CSSStyleSheet();
            sheets.push(sheet);
            document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
            element.hidden = true;
            Object.defineProperty(element, 'textContent', { set: sheet.replaceSync.bind(sheet) });
        }
        return element;
    };
    return new Proxy(document, {
        get: (target, name) => name === 'createElement' ? make : typeof target[name] === 'function' ? target[name].bind(target)
            : target[name],
    });
}
