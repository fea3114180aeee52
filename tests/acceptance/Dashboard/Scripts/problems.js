// The problems of the cluster that manager.js plays, in the manager's order and with the texts of src/Shared/Model/Problems.
const ago = (seconds) => new Date(Date.now() - seconds * 1000).toISOString();

/** `texts` are the summary, the message and the advice. */
const problem = (subject, Code, Severity, remedies, [Summary, Message, Advice], more) => ({
    Key: `${subject.Kind}/${subject.Subject}/${Code}`, Code, ...subject, Severity, Arguments: {}, Since: ago(200), Tasks: [],
    Summary, Message, Advice, Remedies: remedies.split(' '), ...more,
});

exports.list = ({ nodes, services, tasks }) => {
    const node = { Kind: 'node', Subject: 'node-5', SubjectID: nodes[4].ID };
    const volume = { Kind: 'volume', Subject: 'data', SubjectID: 'data' };
    const service = (i) => ({ Kind: 'service', Subject: services[i].Spec.Name, SubjectID: services[i].ID });
    const route = (Subject) => ({ Kind: 'route', Subject, SubjectID: services[1].ID });
    return [
        problem(node, 'NodeDown', 'warning', 'node removeNode', ['node node-5 is down',
            'the node is down: the managers no longer hear from it',
            'start the host or its daemon, or remove the node if it is gone for good'], { DestructiveRemedies: ['removeNode'] }),
        problem(volume, 'VolumeWritesLost', 'critical', 'volume acknowledge', ['volume data has lost its last writes',
            `volume data went on from a standby copy: the writes between ${ago(260)} and ${ago(200)} are missing`], { IsPast: true }),
        problem(volume, 'BackupFailed', 'warning', 'backUp volume', ['volume data is not backed up',
            `the backup of volume data has failed, and the last one is of ${ago(2e5)}: the disk is full`,
            'free some space. Then run "orch volume backup data", and check it with "orch volume verify data"']),
        problem(service(1), 'UpdateFailed', 'warning', 'rollBack resume', ['the update of service shop_api has failed',
            `it is paused: ${services[1].UpdateStatus.Message}`, 'roll it back, or resume it if the cause is fixed']),
        problem(service(3), 'TaskOutOfMemory', 'warning', 'resources ofLaterRelease log', ['service mail_smtp runs 7 of 8 tasks',
            tasks[3].Status.Err, 'raise the memory limit, or find out why the program needs more'],
        { Arguments: { times: '3', task: tasks[3].ID, nextAttempt: ago(-75) }, Tasks: [tasks.at(-1).ID] }),
        problem(service(5), 'TaskImageMissing', 'warning', 'image', ['service blog_site runs 7 of 8 tasks',
            'No such image: registry.example/blog/site:1.9 (manifest unknown)',
            "check the image's name and tag, and that its registry works"], { Tasks: [tasks[21].ID] }),
        problem(service(7), 'TaskLacksResources', 'warning', 'resources scale', ['service batch_import runs 6 of 8 tasks',
            tasks[7].Status.Err, 'lower the reservation, or add a node'], { Tasks: [tasks[7].ID], SilencedUntil: ago(-3000) }),
        problem(service(2), 'CanaryWaits', 'notice', 'promote rollBack', ['service shop_db runs a canary', 'the other tasks wait for it']),
        problem(route('www.shop.example'), 'CertificateMissing', 'critical', 'route', ['www.shop.example has no certificate',
            'the authority says: <b>refused</b>',
            'the name must lead to this cluster, and the certificate authority must reach it on port 80']),
        problem(route('*.shop.test'), 'RoutePortUnknown', 'critical', 'routePort file route',
            ['route *.shop.test is not served', 'the program listens on the ports 80, 81', 'name one in the route']),
        problem(route('*.shop.test'), 'CertificateExpired', 'critical', 'certificate route', ['the certificate of *.shop.test has expired',
            `the certificate has expired at ${ago(9e4)}`, 'it comes from a secret, so the cluster does not renew it']),
    ];
};

exports.noLeader = problem({ Kind: 'cluster', Subject: 'node-1', SubjectID: '' }, 'NoLeader', 'critical', 'nodes', [
    'manager node-1 finds no leader', 'it reaches 1 of 3 managers',
    'without a majority, tasks keep running, but none is replaced and nothing can be deployed. Start the other managers, or '
        + 'go on without them with "orch swarm init --force-new-cluster"',
]);

/** The list after POST /orch/problems/VERB. */
exports.change = (problems, verb, { Code: code, Subject: subject, For: nanoseconds }) => problems.flatMap((one) =>
    one.Code !== code || one.Subject !== subject ? one
    : verb === 'ack' ? [] : { ...one, SilencedUntil: nanoseconds > 0 ? ago(-nanoseconds / 1e9) : undefined });
