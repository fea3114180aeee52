// A log in the order of time, with a search, a range and a download. It follows the end until the user scrolls up.
import { coloured } from '../lib/colours.js';
import { LogBuffer, sortableTime } from '../lib/logbuffer.js';
import { localTime, readChoice, writeChoice } from '../lib/logchoice.js';
import { mask } from '../lib/masking.js';
import { draw, h, unmasked } from '../lib/view.js';
import { count } from '../lib/words.js';
import { refused } from './message.js';

const maxLines = 3_000;
const maxDownloadLines = 100_000;
const latestLines = 300;
const retryDelay = 2_000;
const drawDelay = 100;
const typingDelay = 300;
const maxScopes = 3;

/** By the seconds that they reach back. */
const ranges = [['', 'Latest lines'], [900, 'Last 15 minutes'], [3600, 'Last hour'], [86_400, 'Last 24 hours'], ['between', 'Between…']];

/** log(source), with a source from lib/logsources.js. One that `isOver` gets no further lines. */
export const log = (source, { isOver = false } = {}) =>
    h('div.log', { key: `log ${source.key ?? source.name} ${isOver}`, own: element => new Log(element, source, isOver).end });

const timeOf = milliseconds => sortableTime(new Date(milliseconds).toISOString());

/** A sentence of the manager, with the times as the lines have them. */
const noticeText = notice => `${notice[0].toUpperCase()}${notice.slice(1).replace(/\d{4}-\d\d-\d\dT[\d:]{8}Z/g, localTime)}.`;

class Log {
    #element;
    #source;
    #isOver;
    #buffer;
    #reading = new AbortController();
    #choice = readChoice(ranges.map(([value]) => String(value)));
    #state = '';
    #notices = new Set();
    #scopes = new Set();
    #typing = null;
    #isAtEnd = true;
    #timer = null;
    #lastKey = 0;

    constructor(element, source, isOver) {
        [this.#element, this.#source, this.#isOver] = [element, source, isOver];
        this.#read();
    }

    end = () => {
        this.#reading.abort();
        clearTimeout(this.#timer);
        clearTimeout(this.#typing);
    };

    /** { since, until } of the chosen range. */
    #range() {
        const { range, from, to } = this.#choice;
        return range === 'between'
            ? { since: from ? timeOf(Date.parse(from)) : null, until: to ? timeOf(Date.parse(to)) : null }
            : { since: range ? timeOf(Date.now() - range * 1000) : null, until: null };
    }

    /** A tail is cut before "until" is applied, and before a search that the page does itself. The whole range is read then. */
    #select(lines) {
        const { search } = this.#choice;
        if (search)
            return { grep: search, tail: this.#source.searches ? lines : 'all' };
        return { tail: this.#range().until ? 'all' : lines };
    }

    async #read() {
        this.#reading.abort();
        const { signal } = this.#reading = new AbortController();
        const buffer = this.#buffer = new LogBuffer(maxLines);
        const { since, until } = this.#range();
        // A search is not followed, so that its end shows that the whole range has been read.
        const isFollowed = !until && !this.#isOver && !this.#choice.search;
        const selection = this.#select(this.#choice.range || this.#choice.search ? maxLines + 1 : latestLines);
        const [notices, scopes] = [this.#notices, this.#scopes] = [new Set(), new Set()];
        this.#isAtEnd = true;
        this.#report('Loading logs…');
        do {
            try {
                buffer.reconnect();
                const query = { since: buffer.lines.at(-1)?.at ?? since, until, ...selection, follow: Number(isFollowed) };
                const lines = await this.#source.read(query, signal);
                this.#report(this.#choice.search ? 'Searching…' : '');
                for await (const line of lines) {
                    if (line.notice)
                        notices.add(line.notice);
                    else if (line.scope)
                        scopes.add(line.scope);
                    else if (!(until && line.at > until) && this.#matches(line))
                        buffer.add({ ...line, text: mask(line.text), key: ++this.#lastKey });
                    this.#timer ??= setTimeout(() => this.#draw(), drawDelay);
                }
                if (!signal.aborted)
                    this.#report('');
            } catch (failure) {
                if (signal.aborted)
                    return;
                this.#report(failure.message);
                if (failure.status >= 400 && failure.status < 500)
                    return;
            }
            await new Promise(resolve => setTimeout(resolve, retryDelay));
        } while (isFollowed && !signal.aborted);
    }

    /** Saves the chosen range, with far more lines than the page holds. */
    async #download() {
        const { since, until } = this.#range();
        const buffer = new LogBuffer(maxDownloadLines);
        try {
            const query = { since, until, ...this.#select(maxDownloadLines) };
            for await (const line of await this.#source.read(query, this.#reading.signal))
                if (!line.notice && !line.scope && !(until && line.at > until) && this.#matches(line))
                    buffer.add(line);
        } catch (failure) {
            refused(failure);
            return;
        }
        buffer.trim();
        const plain = text => mask(coloured(text).map(chunk => chunk.text).join(''));
        const texts = buffer.lines.map(({ at, source, text }) => `${at} ${source ? `${source} ` : ''}${plain(text)}\n`);
        const href = URL.createObjectURL(new Blob(texts, { type: 'text/plain' }));
        Object.assign(document.createElement('a'), { href, download: `${this.#source.name}.log` }).click();
        URL.revokeObjectURL(href);
    }

    #matches = ({ text }) => !this.#choice.search || text.toLowerCase().includes(this.#choice.search.toLowerCase());

    #report(state) {
        this.#state = state;
        this.#draw();
    }

    #choose = name => event => {
        this.#choice[name] = event.target.value;
        writeChoice(this.#choice);
        clearTimeout(this.#typing);
        this.#typing = setTimeout(() => this.#read(), name === 'search' ? typingDelay : 0);
    };

    #scrolled = ({ target: list }) => {
        const wasAtEnd = this.#isAtEnd;
        this.#isAtEnd = list.scrollHeight - list.scrollTop - list.clientHeight < 30;
        if (wasAtEnd !== this.#isAtEnd)
            this.#element.querySelector('.newest').hidden = this.#isAtEnd;
    };

    #describe() {
        const { lines, isCut } = this.#buffer;
        const amount = isCut ? `Showing the latest ${maxLines.toLocaleString('en')} lines. Download the log to get more.` : '';
        if (!this.#choice.search)
            return lines.length === 0 ? 'No log lines.' : amount;
        const scopes = [...this.#scopes].sort();
        const scope = scopes.length > maxScopes ? `searched all running and stopped tasks of ${scopes.length} services over the whole range`
            : scopes.join('; ') || this.#source.scope;
        return `${amount || `${count(lines.length, 'line')} found.`} ${scope && noticeText(scope)}`;
    }

    #draw() {
        clearTimeout(this.#timer);
        this.#timer = null;
        this.#buffer.trim();
        const shown = this.#buffer.lines;
        const state = this.#state || this.#describe();
        const timeField = (name, label) => h('input', {
            key: name, type: 'datetime-local', max: '9999-12-31T23:59', 'aria-label': label, defaultValue: this.#choice[name],
            onchange: this.#choose(name),
        });
        const toEnd = () => this.#element.querySelector('.lines').scrollTo(0, 1e9);
        draw(this.#element,
            h('div.tools',
                h('input', {
                    type: 'search', placeholder: 'Search', 'aria-label': 'Search the log', defaultValue: this.#choice.search,
                    oninput: this.#choose('search'),
                }),
                h('select', { 'aria-label': 'Range', onchange: this.#choose('range') },
                    ranges.map(([value, name]) => h('option', { value: String(value), selected: String(value) === this.#choice.range }, name))),
                this.#choice.range === 'between' && [timeField('from', 'From'), timeField('to', 'To')],
                h('button', { key: 'download', type: 'button', onclick: () => this.#download() }, 'Download')),
            h('p.note', { role: 'status' }, state),
            h('div.notices', { role: 'status' }, [...this.#notices].map(notice => h('div', { key: notice }, noticeText(notice)))),
            h('div.lines', { tabindex: 0, role: 'log', 'aria-label': 'Log', 'aria-live': 'off', onscroll: this.#scrolled }, shown.map(row)),
            h('button.newest', { type: 'button', hidden: this.#isAtEnd, onclick: toEnd }, 'Latest lines ↓'));
        if (this.#isAtEnd)
            toEnd();
    }
}

const row = line => h('div', { key: line.key, same: line, class: line.isError ? 'error' : null }, () => [
    h('time', { datetime: line.at, title: line.at }, localTime(line.at)),
    line.source && h('span.source', line.source),
    // The line was masked before it was split: a colour may begin inside a URL.
    h('span.text', coloured(line.text).map(chunk => h('span', { class: chunk.style || null }, unmasked(chunk.text)))),
]);
