// The mark of a service whose tag has moved to another image.
import { get } from '../lib/api.js';
import { live } from '../lib/live.js';
import { poll } from '../lib/poll.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';

const digestOf = ({ Spec: { TaskTemplate: task } }) => task.ImageDigest ?? task.ContainerSpec?.Image?.split('@')[1];

/** Returns a function from a service to its mark. The manager asks a registry about a tag at most once an hour. */
export function followOutdated({ signal }) {
    const read = async () => new Map((await get('/orch/outdated', { query: { cached: 1 }, signal })).map(row => [row.Name, row]));
    const rows = poll(read, { every: 60_000, signal, isWanted: () => live.isKnown });
    return service => {
        const row = rows.value?.get(service.Spec.Name);
        if (!row || row.Error || row.RunningDigest !== digestOf(service))
            return null;
        const title = `The tag ${row.Image} now points to a newer image. To update: orch stack deploy --pull ${quote(row.Stack)}`;
        return h('span.tag.notice', { title }, 'newer image');
    };
}
