// The live usage of a running container, from the time at which its page was opened. Its node sends a reading each second.
import { follow, lines } from '../lib/api.js';
import { padded } from '../lib/series.js';
import { cpu, memory, size } from '../lib/words.js';
import { chart } from './chart.js';

const retryDelay = 3_000;
const seconds = 60;

/** Follows a container until the page is left. Returns { resources, network }, which draw two charts each. */
export function followStats(view, container, isRunning) {
    const seen = { cpu: [], memory: [], received: [], sent: [] };
    read(view, container, seen, isRunning);
    const one = (name, values, more) => chart({ name, values: padded(values, seconds), period: seconds, ...more });
    const rate = { format: bytes => `${size(bytes)}/s`, minTop: 1000 };
    return {
        resources: () => [
            one('CPU', seen.cpu, { format: cpu, minTop: 100, note: 'of one CPU' }), one('Memory', seen.memory, { format: memory, base: 2 }),
        ],
        network: () => [one('Received', seen.received, rate), one('Sent', seen.sent, rate)],
    };
}

async function read({ signal, refresh }, container, seen, isRunning) {
    let last = null;
    while (!signal.aborted) {
        try {
            const response = isRunning() && await follow(`/containers/${container}/stats`, { signal, query: { stream: 1 } });
            for await (const reading of response ? lines(response) : []) {
                if (!(Date.parse(reading.read) > 0)) {
                    last = null; // the container has ended, and may be started again
                    continue;
                }
                push(seen.memory, used(reading.memory_stats));
                if (last)
                    addRates(seen, last, reading);
                last = reading;
                refresh();
            }
        } catch (failure) {
            if (signal.aborted || [403, 404].includes(failure.status))
                return;
        }
        await new Promise(resolve => setTimeout(resolve, retryDelay));
    }
}

function addRates(seen, before, now) {
    const elapsed = (Date.parse(now.read) - Date.parse(before.read)) / 1000;
    if (!(elapsed > 0))
        return;
    const rate = counter => Math.max(0, counter(now) - counter(before)) / elapsed;
    const network = member => reading => Object.values(reading.networks ?? {}).reduce((sum, one) => sum + one[member], 0);
    push(seen.cpu, rate(reading => reading.cpu_stats.cpu_usage.total_usage) / 1e6);
    push(seen.received, rate(network('rx_bytes')));
    push(seen.sent, rate(network('tx_bytes')));
}

/** Without the file cache that the kernel can free at once, as "orch stats" shows it. */
const used = ({ usage = 0, stats = {} }) => usage - Math.min(usage, stats?.total_inactive_file ?? stats?.inactive_file ?? 0);

function push(values, value) {
    values.push(value);
    if (values.length > seconds)
        values.shift();
}
