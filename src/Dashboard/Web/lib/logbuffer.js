// Keeps log lines in the order of their times. A followed log of several tasks arrives task by task, and nodes respond at their own pace.

/** An RFC 3339 time in UTC as text that sorts like the time: trailing zeros of the fraction may be missing, and Date has no nanoseconds. */
export const sortableTime = text => text.replace(/(?:\.(\d+))?Z$/, (_, fraction = '') => `.${fraction.padEnd(9, '0')}Z`);

/** Lines are { at, source, text }, with `at` from sortableTime(). */
export class LogBuffer {
    lines = [];

    /** Whether older lines were dropped to stay within the capacity. */
    isCut = false;

    #capacity;
    #connection = 0;

    constructor(capacity) {
        this.#capacity = capacity;
    }

    /** After this, lines that come again are left out. Equal lines of one connection are separate lines. */
    reconnect() {
        this.#connection++;
    }

    add(line) {
        const at = this.#after(line.at);
        for (let i = at - 1; i >= 0 && this.lines[i].at === line.at; i--) {
            const known = this.lines[i];
            if (known.connection !== this.#connection && known.source === line.source && known.text === line.text) {
                known.connection = this.#connection;
                return;
            }
        }
        this.lines.splice(at, 0, { ...line, connection: this.#connection });
        if (this.lines.length >= this.#capacity * 1.1)
            this.trim();
    }

    /** Drops the oldest lines beyond the capacity. add() does it only now and then. */
    trim() {
        this.isCut ||= this.lines.length > this.#capacity;
        this.lines.splice(0, this.lines.length - this.#capacity);
    }

    /** The index after the last line that is not newer. */
    #after(time) {
        let [low, high] = [0, this.lines.length];
        while (low < high) {
            const middle = (low + high) >> 1;
            [low, high] = this.lines[middle].at <= time ? [middle + 1, high] : [low, middle];
        }
        return low;
    }
}
