// The managers' majority.

/** { total, reachable, spare }: `spare` managers may still fail. It is negative when the majority is lost. */
export function quorumOf(nodes) {
    const managers = [...nodes].filter(node => node.ManagerStatus);
    const reachable = managers.filter(node => node.ManagerStatus.Reachability !== 'unreachable' && node.Status.State !== 'down').length;
    return { total: managers.length, reachable, spare: reachable - (Math.floor(managers.length / 2) + 1) };
}
