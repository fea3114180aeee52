// What nodes hold on their disks, and who uses it.
import { get } from './api.js';

/** A placement group is stored as a volume that no container mounts. Only the mounts of its stack list it. */
const isPlacementGroup = options => 'orch.placement' in (options?.Labels ?? {});
export const isListed = volume => !isPlacementGroup(volume.Options);
export const mountsInContainer = spec => spec.Mounts?.filter(mount => !isPlacementGroup(mount.VolumeOptions));

/** The node that the dashboard speaks to, with everything that is known of it. */
export async function readStorage(signal) {
    const [usage, info, volumes] = await Promise.all(
        [get('/system/df', { signal }), get('/info', { signal }), get('/volumes', { signal })]);
    const sizes = new Map((usage.Volumes ?? []).map(volume => [volume.Name, volume.UsageData?.Size]));
    return {
        id: info.Swarm?.NodeID, node: info.Name, images: usage.Images ?? [], containers: usage.Containers ?? [],
        volumes: [...volumes.Volumes ?? [], ...(usage.Volumes ?? []).filter(volume => volume.Name.includes('@'))]
            .map(volume => ({ ...volume, size: sizes.get(volume.Name) ?? -1 })),
    };
}

/** The other nodes of the cluster: [{ id, node, images, volumes, problem }]. With `volume`, as GET /orch/storage has it, only volumes. */
export const readOtherNodes = async (here, signal, volume) =>
    (await get('/orch/storage', { signal, query: { volume } })).filter(node => node.NodeID !== here).map(node => ({
    id: node.NodeID, node: node.Hostname, problem: node.Problem, images: node.Usage?.Images ?? [],
    volumes: (node.Usage?.Volumes ?? []).map(volume => ({ ...volume, size: volume.UsageData?.Size ?? -1 })),
})).sort((a, b) => a.node.localeCompare(b.node, 'en', { numeric: true }));

/** A container by the name that people know: that of its task without the task's id. */
export const containerName = container =>
    (container.Names?.[0] ?? container.Id.slice(0, 12)).replace(/^\//, '').replace(/\.[a-z0-9]{25}$/, '');

/** Where a container's page is. */
export const containerPage = container => container.Labels?.['com.docker.swarm.task.id']
    ? `/tasks/${container.Labels['com.docker.swarm.task.id']}`
    : `/containers/${encodeURIComponent(containerName(container))}`;

export const usersOfImage = (image, containers) => containers.filter(container => container.ImageID === image.Id);

/** Whether a task's template names the image: by its digest if it has one, else by its tag. */
export function namesImage({ ContainerSpec: container, ImageDigest: pinned }, image) {
    const [name, digest = pinned] = (container?.Image ?? '').split('@');
    const tag = name.replace(/^docker\.io\//, '').replace(/^library\//, '') + (/:[^/]+$/.test(name) ? '' : ':latest');
    return [digest, name].includes(image.Id)
        || Boolean(digest ? image.RepoDigests?.some(one => one.endsWith(`@${digest}`)) : image.RepoTags?.includes(tag));
}

export const usersOfVolume = (volume, containers) =>
    containers.filter(container => (container.Mounts ?? []).some(mount => mount.Type === 'volume' && mount.Name === volume.Name));
