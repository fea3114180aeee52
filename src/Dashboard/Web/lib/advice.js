// Advice and fixes for an error. Managers and nodes of every version report errors only as text, so the text is matched.
// A fix is { kind, …its subject }; parts/fixes.js has the button of each kind.

/** The first row that matches is used. */
const taskAdvice = [
    [/^its node \S+ is down/, ['nodes'], 'Its tasks start on other nodes when their node counts as lost, unless their data is there.'],
    [/(unhealthy|health check|readiness).*(not found|no such file|the image lacks)/is, ['healthCheck'],
        'The health check calls a program that the image lacks. Change the check, or add the program to the image.'],
    [/unhealthy|health check/i, ['log', 'healthCheck'], 'The program runs, but its health check fails.'],
    [/readiness|not ready/i, ['log'], 'The program runs, but gets no traffic while its readiness check fails.'],
    [/no such image|\bpull|manifest unknown|no manager has/i, ['image'],
        'The nodes cannot get the image. Check its name and tag. If the registry needs a login, deploy with --with-registry-auth.'],
    [/out of memory/i, ['resources', 'log'], 'The program was killed at its memory limit. Raise the limit, or find out why it needs more.'],
    [/insufficient resources/i, ['resources', 'scale'], 'No node has enough free CPU or memory. Lower the reservation, or add a node.'],
    [/scheduling constraints/i, ['constraints', 'nodes'], 'No node satisfies the constraints. Change them, or label a node.'],
    [/max replicas per node/i, ['scale'], 'Each node has as many replicas as the service allows. Scale down, or add a node.'],
    [/port already in use/i, ['ports', 'scale'], 'Another task has this port on the same hosts. Choose another port.'],
    [/unsupported platform/i, ['image'], 'The image is for another CPU architecture than the nodes have.'],
    [/missing plugin/i, ['file', 'nodes'], 'Install the plugin on the nodes, or use another driver.'],
    [/not available for new tasks/i, ['activate'], 'The nodes are drained, paused or down. Activate one, or add a node.'],
    [/only on localhost/, ['variable', 'command'], 'The program does not accept connections from outside. Make it listen on 0.0.0.0.'],
    [/listens? on /, ['ports', 'log'], 'A published port or a route leads to a port on which the program does not listen.'],
    [/bind source|bind mount|mount config/i, ['constraints', 'file'], 'A bind mount needs its path on the node that runs the task.'],
    [/non-zero exit \(12[67]\)|executable file|not found|no such file/i, ['command', 'image'],
        'The image lacks the program of the command.'],
    [/ends by itself/, ['command', 'log'], 'The program ends at once. Give the service a command that keeps running, or make it a job.'],
    [/non-zero exit/i, ['log', 'variable'], 'The program exits with an error. Its last log lines should say why.'],
];

/** The fixes of a sentence about a volume. The managers' sentences name the commands that help. */
export function volumeFixes(volume, text) {
    const kinds = [
        /orch volume backup|backup of volume \S+ has failed/.test(text) && 'backUp',
        /orch volume restore/.test(text) && 'restore',
        /orch volume move/.test(text) && 'move',
        /orch volume abandon/.test(text) && 'abandon',
        /secret that backup/.test(text) && 'secrets',
        /standby copies:|upgrade (that )?node/.test(text) && 'nodes',
    ];
    const [, kept] = /from its volume (\S+), then remove/.exec(text) ?? [];
    return [...kept ? [{ kind: 'keptCopy', volume: kept }] : [], ...[...kinds.filter(Boolean), 'volume'].map(kind => ({ kind, volume }))];
}

/** { advice, fixes } for a failure of a service's tasks. */
export function adviseOnTask({ ID: service, Reason: reason, Ended: task }) {
    const [, volume] = /\bvolume (\S+) (?:is|cannot) /.exec(reason) ?? [];
    if (volume)
        return { advice: `Its tasks wait for the volume ${volume}.`, fixes: volumeFixes(volume, reason) };
    const [, kinds, advice] = taskAdvice.find(([words]) => words.test(reason)) ?? [null, ['log', 'restart'], ''];
    return { advice, fixes: kinds.map(kind => ({ kind, service, task })) };
}

/** The end of a title after the node's name, and the fix, by the type of a node's condition. */
const conditions = {
    DiskPressure: ['is running out of disk space', 'images'],
    PortConflict: ['cannot open a published port', 'ports'],
    BackupFailing: ['cannot back up the cluster', 'backUpCluster'],
    TunnelDown: ['has no tunnels to other nodes', 'drain'],
    NetworkBroken: ['has a broken container network', 'drain'],
    EncryptionFailing: ['cannot encrypt its traffic to other nodes', 'drain'],
    BehindNat: ['is behind NAT, and other nodes cannot reach it'],
    FirewallBlocks: ['has a firewall that drops traffic', 'drain'],
    AppArmorFailed: ['runs containers without AppArmor', 'drain'],
    CleanupBlocked: ['cannot free its disk'],
    CdiSpecInvalid: ['has a CDI file that cannot be used'],
    NotificationFailing: ['cannot send alerts'],
    ClockSkew: ['has a wrong clock'],
    ProxyFailing: ['has a failing proxy', 'routes'],
};

/** 'CertificateStale' gives "has a fault: certificate stale". */
export const adviseOnCondition = type => conditions[type] ?? [`has a fault: ${type.replace(/\B[A-Z]/g, ' $&').toLowerCase()}`];
