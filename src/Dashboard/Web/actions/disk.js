// The removal of a volume from a node's disk.
import { remove } from '../lib/api.js';
import { quote } from '../lib/shell.js';
import { size } from '../lib/words.js';
import { ask } from '../parts/dialog.js';
import { override } from './override.js';

/** Takes a row of diskRows(). `stopped` names the services whose data it is: only the call that names the node deletes that. */
export function removeVolume({ volume, node }, { isHere, stopped }) {
    const name = encodeURIComponent(volume.Name);
    const namesNode = !isHere || stopped.length > 0;
    const force = override(
        volume.ClusterVolume ? 'Forget it, and leave its data in the storage' : 'Delete it although its stack is protected');
    ask({
        title: `Remove the volume ${volume.Name} on ${node.node}?`, name: volume.Name, action: 'Remove',
        text: [
            `Its data is permanently deleted${volume.size >= 0 ? `: ${size(volume.size)}` : ''}.`,
            stopped.length > 0 && ` It is the data of ${stopped.join(', ')}, which will start without it.`,
        ],
        fields: force.field,
        same: values => [
            'orch volume rm', namesNode && `--node ${quote(node.node)}`, values.force && '--force', quote(volume.Name),
        ].filter(Boolean).join(' '),
        done: `The volume ${volume.Name} was removed`,
        run: async values => {
            const path = namesNode ? `/orch/nodes/${node.id}/volumes/${name}` : `/volumes/${name}`;
            await remove(path, { query: { force: values.force } }).catch(force.explain);
            node.volumes = node.volumes.filter(other => other !== volume); // the nodes may need long to measure their disks again
        },
    });
}
