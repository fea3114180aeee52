// The reports of the manager that manager.js plays: usage, histories, the audit trail and owned volumes.
const started = Date.now();
const before = (seconds) => new Date(started - seconds * 1000).toISOString();

/** An hour of values around a level, the same in every run. */
const series = (level, swing, seed, step) => Array.from({ length: 3600 / step }, (_, i) => {
    const minute = i * step / 60;
    const wave = 0.5 * Math.sin(minute / (5 + seed % 4) + seed * 2) + 0.3 * Math.sin(minute / 1.3 + seed) + 0.25 * Math.sin(
        i * i * 1.7 + seed);
    return Math.round(level * (1 + swing * wave));
});

exports.usage = ({ nodes, services }, step) => ({
    StepSeconds: step,
    Nodes: nodes.map(({ ID: id, Status: status }, i) => status.State === 'down' ? { NodeID: id, Problem: 'the node is down' } : {
        NodeID: id, TotalMilliCpus: 4000, TotalMemoryBytes: 2 ** 33, TotalDiskBytes: 160e9,
        MilliCpus: series(1500 - 300 * (i % 3), 0.55, i, step), MemoryBytes: series(2 ** 30 * (3.4 - 0.6 * (i % 3)), 0.06, i, step),
        DiskBytes: series(160e9 * (0.41 - 0.09 * (i % 3)), 0, i, step),
    }),
    Services: services.map(({ ID: id }, i) => i === 7 ? { ServiceID: id, MilliCpus: [null], MemoryBytes: [null] } : ({
        ServiceID: id, MilliCpus: series([820, 460, 350, 20, 140, 60][i % 6], 0.7, i + 3, step),
        MemoryBytes: series(2 ** 20 * [610, 380, 1750, 42, 190, 96][i % 6], 0.12, i + 1, step),
    })),
});

/** The history of the query's subjects. Nine hours ago, a deploy was followed by twenty slow minutes. */
exports.usageHistory = ({ services }, query) => {
    const [since, until] = [Number(query.get('since')), Number(query.get('until') ?? Date.now() / 1000)];
    const step = until - since > 20_000 ? 300 : 60;
    const slow = started / 1000 - 9 * 3600;
    const values = (usual, worst = usual) => Array.from({ length: Math.min(400, Math.ceil((until - since) / step)) },
        (_, i) => Math.abs(since + i * step - slow - 600) < 600 ? worst : Math.round(usual * (1 + Math.sin(i) / 10)));
    const requests = { Requests: values(900), Errors: values(0, 40), P95Microseconds: values(4e4, 3e6), MedianMicroseconds: values(9e3) };
    const usage = { MilliCpus: values(300, 1900), MemoryBytes: values(2e8, 5e8), MemoryLimitBytes: values(1).fill(2 ** 29) };
    const kinds = { service: { ...usage, ...requests, Restarts: values(0, 1) }, route: requests, node: { ...usage, DiskBytes: values(6e10) } };
    return {
        From: new Date(since * 1000), StepSeconds: step, Missing: ['the history of node node-5 is missing: it is down'],
        Subjects: Object.entries(kinds).flatMap(([Kind, Series]) => query.getAll(Kind).map((Name) => ({ Kind, Name, Series }))),
        Marks: [
            { Key: 'version', SubjectID: services[1].ID, At: before(9 * 3600), Text: 'service shop_api was updated (version 7)' },
            {
                Key: 'problem', SubjectID: services[1].ID, At: before(9 * 3600 - 120), Until: before(9 * 3600 - 1200), Severity: 'warning',
                Text: 'service shop_api <b>loses</b> processes',
            },
        ],
    };
};

exports.watches = [{
    ID: 'w', Version: { Index: 1 }, CreatedAt: before(9e4),
    Spec: {
        Name: 'watch-shop', Data: btoa('https://git.example/shop.git#main'),
        Labels: { 'orch.watch.tag': 'shop/web', 'orch.watch.stack': 'stack.yml', 'orch.watch.commit': 'ab'.repeat(20) },
    },
}];

const setting = (Name, Before, After) => ({ Name, Action: 'updated', Before, After });

/** The service, the age in seconds, the user and the settings of each update, the oldest first. */
const updates = [
    ['mail_worker', 95_000, 'root', [setting('Resources.Limits.MemoryBytes', String(2 ** 28), String(2 ** 29))]],
    ['blog_site', 19_000, 'user:ci', [setting('Image', 'registry.example/blog/site:1.4', 'registry.example/blog/site:1.5')]],
    ['shop_api', 7500, 'user:ci',
        [setting('Image', 'registry.example/shop/api:1.0', 'registry.example/shop/api:1.1'), setting('Env.MODE')]],
    ['shop_web', 2500, 'root', [setting('Replicas', '2', '4')]],
    ['shop_web', 750, 'user:ci', [setting('Image', 'registry.example/shop/web:0.9', 'registry.example/shop/web:1.0')]],
];

/** The history of the services whose names pass the test. */
exports.history = (isMember) => [
    { Number: 1, At: before(8e5), By: 'root', Cause: 'create' },
    ...updates.filter(([name]) => isMember(name)).map(([name, age, by, settings], i) => ({
        Number: i + 2, At: before(age), By: by, Cause: 'update',
        Changes: [{ Kind: 'service', Name: name, Action: 'updated', Settings: settings }],
    })),
];

exports.rollbackPlan = {
    Changes: [{
        Kind: 'service', Name: 'shop_api', Action: 'updated', ReplacesTasks: true,
        Settings: [
            setting('Image', 'registry.example/shop/api:1.1', 'registry.example/shop/api:1.0-old'),
            { ...setting('Env.DB_PASSWORD', 'hunter2', 'hunter1'), Key: 'environment.DB_PASSWORD' },
        ],
    }],
};

exports.audit = ({ services }) => [
    ['node', 'create', 'n'.padEnd(24, '0') + 2, 'node-3', 3e5, 'root'], ['secret', 'create', 'k', 'mail_password', 1e5, 'root'],
    ['image', 'build', 'shop_web:latest', 'shop_web:latest', 9e4, 'user:ci'],
    ...updates.map(([name, age, by]) => ['service', 'update', services.find((one) => one.Spec.Name === name).ID, name, age, by]),
].map(([type, action, id, name, age, by], i) => ({
    Type: type, Action: action, timeNano: (started - age * 1000) * 1e6, Actor: { ID: id, Attributes: { by, name, version: String(i + 1) } },
}));

exports.volumes = ({ nodes, services }, isHealthy) => [{
    Volume: {
        Name: 'data', ID: 'v', Epoch: 1, Primary: nodes[0].ID, Origin: { Kind: 'existing' },
        Users: [{ ServiceID: services[2].ID, Slot: 1 }],
        Standbys: [nodes[2].ID],
        Policy: {
            Copies: 1, Every: 60e9, Backup: { To: 'rest:https://shop:hunter2@backups.example/', Schedule: '0 * * * *', Password: 'key' },
        },
        Status: {
            SizeBytes: 3e8, Standbys: [{ Node: nodes[2].ID, Epoch: 1, Instant: before(40) }],
            Backup: { Instant: before(1400), Snapshot: 'f'.repeat(64), Error: isHealthy ? undefined : 'the disk is full' },
        },
    },
    Names: { [nodes[0].ID]: 'node-1', [nodes[2].ID]: 'node-3', [services[2].ID]: 'shop_db' },
}];

const away = { Verdict: 'fails', Message: 'volume shop_data would be unavailable without <b>its node</b>: no standby copy could take over' };

exports.survey = ({ nodes }, isHealthy) => ({
    Verdict: isHealthy ? 'survives' : 'fails', Unchecked: 0,
    Nodes: nodes.map((node, i) => ({
        ID: node.ID, Name: node.Description.Hostname, ...isHealthy || i > 0 ? { Verdict: 'survives' } : { ...away, Findings: [away] },
    })),
});

exports.prediction = (isDrain) => isDrain ? {
    Findings: [
        'shop_db would be down from the stop of its task until the new one has started',
        'volume data would be copied from node-2 to node-3',
    ].map((Message) => ({ Verdict: 'survives', Message })),
    Tasks: [['shop_db', 'moves'], ['shop_web', 'moves'], ['shop_web', 'moves'], ['metrics', 'stops']]
        .map(([Service, Outcome]) => ({ Service, Outcome })),
} : { Findings: [away], Tasks: [] };

exports.rebalance = {
    ID: 'run',
    Moves: ['done', 'failed', 'moving', 'waiting'].map((State, i) => ({
        TaskID: `t${i}`, ServiceName: 'shop_web', Slot: i + 1, FromName: 'node-1', ToName: 'node-2', State,
        Reason: 'node-1 had 6 of its tasks, node-2 had 0', Error: State === 'failed' ? 'no such image: shop:7' : undefined,
    })),
};

exports.snapshots = {
    Snapshots: [5000, 1400].map((age, i) => ({ ID: 'ef'[i].repeat(64), Time: before(age), Node: 'node-1', SizeBytes: 3e8 })),
};

exports.requests = [200, 200, 502].map((status, i) => ({
    Time: before(30 - i), Node: 'node-1', Client: '192.0.2.7', Method: 'GET', Path: '/api/cart', Status: status, Duration: 4e6,
}));

/** The member "Swarm" of GET /info on the only manager of three that is left. */
exports.withoutMajority = ({ nodes }) => ({
    ControlAvailable: true,
    RemoteManagers: nodes.slice(0, 3).map((node, i) => ({
        NodeID: node.ID, Addr: node.ClusterAddr, Seen: { State: i === 0 ? 'reachable' : 'unreachable', Since: before(90) },
    })),
});
