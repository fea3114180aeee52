// A manager that plays a cluster: of any size, with failures of every kind, and with changes that never end.
const fs = require('node:fs');
const http = require('node:http');
const { json } = require('node:stream/consumers');
const problems = require('./problems.js');
const reports = require('./reports.js');

const names = ['shop_web', 'shop_api', 'shop_db', 'mail_smtp', 'mail_worker', 'blog_site', 'metrics', 'batch_import'];
const id = (kind, number) => `${kind}${String(number).padStart(24, '0')}`;
const ago = (seconds) => new Date(Date.now() - seconds * 1000).toISOString();

const route = (Route, more) =>
    ({ Route, ServiceID: id('s', 1), ServiceName: 'shop_api', URL: `https://${Route.Host}${Route.Path ?? ''}`, ...more });
const routes = [
    route({ Host: 'shop.example', Path: '/api' },
        { Backends: ['10.0.1.5:80', '10.0.1.6:80'], Certificate: { Source: 'acme', NotAfter: ago(-5e6) } }),
    route({ Host: 'www.shop.example', Redirect: 'shop.example' },
        { Certificate: { Source: 'acme', Problem: 'the authority says: <b>refused</b>' } }),
    route({ Host: '*.shop.test', Certificate: 'test_pem' }, { Certificate: { Source: 'secret', NotAfter: ago(9e4) } }),
];

const healthyRoutes = [[0, 'shop.example'], [1, 'shop.example', '/api'], [5, 'blog.example']].map(([service, Host, Path]) =>
    route({ Host, Path }, {
    ServiceID: id('s', service), ServiceName: names[service], Backends: ['10.0.1.5:80'], Certificate: {
        Source: 'acme', NotAfter: ago(-5.8e6),
    },
}));

/**
 * play(socket, { tasks: 60, nodes: 5 }): ten times a second, `changes` tasks change, and `replaced` tasks get a new one in their place.
 * With `isHealthy` it is a small cluster without failures.
 */
exports.play = (socket, options = {}) => {
    const { tasks: many = 60, nodes: hosts = 5, changes = 0, replaced = 0, isHealthy = false, hasLeader = true } = options;
    fs.rmSync(socket, { force: true });
    const cluster = isHealthy ? makeHealthy() : make(many, hosts);
    const requests = [];
    const watchers = new Set();
    const tell = (news) => watchers.forEach((watcher) => watcher.write(`${JSON.stringify({ Index: ++cluster.index, ...news })}\r\n`));
    const moving = changes && setInterval(() => {
        const gone = Array.from({ length: replaced }, () => replace(cluster));
        const goneIds = gone.map(([before]) => before.ID);
        const added = gone.map(([, next]) => next).filter((next) => !goneIds.includes(next.ID));
        tell({ Tasks: [...added, ...Array.from({ length: changes }, () => move(cluster))], Gone: goneIds });
    }, 100);
    const server = http.createServer(async (request, response) => {
        const url = new URL(request.url, 'http://manager');
        const path = url.pathname.split('/').slice(1);
        const reply = (value, status = 200) =>
            response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(value));
        const replyLines = (all) =>
            response.writeHead(200, { 'Content-Type': 'application/json' }).write(all.map((one) => `${JSON.stringify(one)}\n`).join(''));
        if (request.method !== 'GET')
            requests.push(`${request.method} ${url.pathname}`);
        if (url.pathname === '/orch/problems') {
            reply({ Problems: hasLeader ? cluster.problems : [problems.noLeader], Omitted: 0, Incomplete: options.incomplete });
        } else if (!hasLeader && url.pathname === '/info') {
            reply({ Name: 'node-1', Swarm: reports.withoutMajority(cluster) });
        } else if (!hasLeader && path[0] === 'orch' && path[1] !== 'whoami') {
            reply({ message: 'The swarm does not have a leader.' }, 503);
        } else if (url.pathname === '/orch/watch') {
            response.writeHead(200, { 'Content-Type': 'application/json' });
            response.write(`${JSON.stringify({
                Index: cluster.index, Services: cluster.services, Nodes: cluster.nodes, Tasks: cluster.tasks,
                Problems: url.searchParams.has('problems') ? cluster.problems : undefined,
            })}\r\n`);
            watchers.add(response);
            response.on('close', () => watchers.delete(response));
        } else if (path[1] === 'problems' && request.method === 'POST') {
            tell({ Problems: cluster.problems = problems.change(cluster.problems, path[2], await json(request)) });
            response.writeHead(204).end();
        } else if (url.pathname === '/orch/what-if') {
            reply(reports.prediction(url.searchParams.has('drain')));
        } else if (path[0] === 'nodes' && request.method === 'GET') {
            reply(cluster.nodes.find((one) => one.ID === path[1]));
        } else if (path[0] === 'nodes' && request.method === 'DELETE') {
            const message = 'the node has the only up-to-date copy of the volume data';
            reply({ message, Problems: [{ Where: '', Message: message }, { Member: 'Force', Message: 'use "--force"' }] }, 409);
        } else if (url.pathname === '/orch/whoami/scope') {
            reply({ Stacks: ['shop'] });
        } else if (url.pathname === '/orch/routes/logs') {
            replyLines(reports.requests);
        } else if (path.at(-1) === 'logs') {
            log(response, cluster, path[1], url.searchParams);
        } else if (path.at(-1) === 'stats') {
            stats(response);
        } else if (path.at(-1) === 'files') {
            reply(files);
        } else if (url.pathname === '/orch/audit') {
            replyLines(reports.audit(cluster));
            response.end();
        } else if (path.at(-1) === 'deploys') {
            reply([]);
        } else if (path.at(-1) === 'preview') {
            reply(reports.rollbackPlan);
        } else if (url.pathname === '/orch/usage/history') {
            reply(reports.usageHistory(cluster, url.searchParams));
        } else if (path.at(-1) === 'env') {
            reply({ Env: ['MODE=production', 'DB_PASSWORD=hunter2'] });
        } else if (path[0] === 'configs') {
            reply(reports.watches);
        } else if (path.at(-1) === 'history') {
            reply(reports.history((name) =>
                name === path[2] || name.startsWith(`${path[2]}_`) || id('s', names.indexOf(name)) === path[2]));
        } else if (url.pathname === '/orch/usage') {
            reply(reports.usage(cluster, Number(url.searchParams.get('step'))));
        } else if (url.pathname === '/orch/volumes') {
            reply(reports.volumes(cluster, isHealthy));
        } else if (path.at(-1) === 'sources') {
            const [owned] = reports.volumes(cluster, isHealthy);
            const users = [{ Service: 'shop_db', Target: '/data' }];
            reply([
                { Kind: 'folder', Source: './data', Volume: 'data', Owned: owned, SizeBytes: 2e6, IsWritten: true, Users: users },
                { Kind: 'path', Source: '/srv/logs' },
            ]);
        } else if (path.at(-1) === 'snapshots') {
            reply(reports.snapshots);
        } else if (url.pathname === '/orch/what-if/nodes') {
            reply(reports.survey(cluster, options.survives ?? isHealthy));
        } else if (url.pathname === '/orch/rebalance') {
            reply(isHealthy ? {} : reports.rebalance);
        } else if (url.pathname === '/orch/health') {
            reply({ Problem: '' });
        } else if (url.pathname === '/events') {
            response.writeHead(200, { 'Content-Type': 'application/json' }).flushHeaders();
        } else if (url.pathname === '/_ping') {
            response.end('OK');
        } else if (url.pathname === '/info') {
            reply({ Name: 'node-1',
                Swarm: { NodeID: id('n', 0), Cluster: { Spec: { Name: 'default', Backup: { To: '/backups', Password: 'key' } } } } });
        } else if (url.pathname === '/system/df') {
            reply({ ...stored(0), Containers: containers });
        } else if (url.pathname === '/volumes') {
            reply({ Volumes: stored(0).Volumes });
        } else if (url.pathname === '/orch/storage') {
            reply(cluster.nodes.map((node, i) => ({ NodeID: node.ID, Hostname: node.Description.Hostname, ...(i < 3 ? { Usage: stored(i) }
                : { Problem: i === 3 ? 'its release is older than 0.10.0 and does not report this'
                : `node ${node.Description.Hostname} at ${node.ClusterAddr}, which is down, does not answer within 3 seconds` }) })));
        } else if (url.pathname === '/orch/stacks') {
            reply([{ Name: 'shop' }, { Name: 'mail', ExpireAfter: 3600e9, ExpiresAt: ago(-3600) }]);
        } else if (url.pathname === '/orch/outdated') {
            const digest = `sha256:${'ab'.repeat(32)}`;
            reply([{ Stack: 'shop', Name: 'shop_api', Image: 'registry.example/shop/api:1.1', RunningDigest: digest },
                { Stack: 'shop', Name: 'shop_web', Image: 'registry.example/shop/web:1.0', RunningDigest: digest, Error: 'no response' }]);
        } else if (url.pathname === '/orch/routes') {
            reply(isHealthy ? healthyRoutes : routes);
        } else if (url.pathname === '/orch/routes/traffic') {
            reply([{ ServiceID: id('s', 1), Host: 'shop.example', Path: '/api', Requests: 12_345, Errors: 17,
                Latency: [0, 9000, 3000, 0, 345] }]);
        } else if (url.pathname === '/containers/json') {
            reply(containers);
        } else if (path[0] === 'containers' && path[2] === 'json') {
            reply({ Id: 'd'.repeat(64), State: { Status: 'running', Running: true, StartedAt: ago(4000) },
                Config: { Image: 'postgres:17' } });
        } else if (path[0] === 'secrets') {
            reply([{ ID: 'k', CreatedAt: ago(1e5), Spec: { Name: 'key' } }]);
        } else if (path[0] === 'networks') {
            reply([{ Id: 'net1', Name: 'shop_default', Driver: 'overlay', Scope: 'swarm', IPAM: { Config: [{ Subnet: '10.0.1.0/24' }] } }]);
        } else if (path[0] === 'tasks' && path[1]) {
            const task = cluster.tasks.find((one) => one.ID === path[1]);
            reply({ ...task, Spec: cluster.services.find((one) => one.ID === task.ServiceID).Spec.TaskTemplate });
        } else {
            reply({ message: `page not found: ${request.method} ${request.url}` }, 404);
        }
    });
    return new Promise((ready) => server.listen(socket, () => ready({
        cluster, requests, tell,
        end: () => {
            clearInterval(moving);
            server.closeAllConnections();
            server.close();
        },
    })));
};

function make(many, hosts) {
    const cluster = { index: 1000, replaced: 0, nodes: [], services: [], tasks: [], problems: [] };
    for (let i = 0; i < hosts; i++) {
        const isDown = i === 4 && many < 1000;
        cluster.nodes.push({
            ID: id('n', i), Version: { Index: i }, CreatedAt: ago(9e6), UpdatedAt: ago(9e5), ClusterAddr: `10.0.0.${i + 1}:2377`,
            Spec: {
                Labels: i === 1 ? { disk: 'ssd' } : {}, Role: i < 3 ? 'manager' : 'worker',
                Availability: i === 3 && many < 1000 ? 'drain' : 'active',
            },
            Description: {
                Hostname: `node-${i + 1}`, Platform: { Architecture: 'x86_64', OS: 'linux' },
                Resources: { NanoCPUs: 4e9, MemoryBytes: 2 ** 33 }, Engine: { EngineVersion: '0.12.0' },
            },
            Status: {
                State: isDown ? 'down' : 'ready', Addr: `10.0.0.${i + 1}`,
                ...(isDown && { Message: 'heartbeat failure', SilentSince: ago(200) }),
            },
            ManagerStatus: i < 3 ? { Leader: i === 0, Reachability: 'reachable', Addr: `10.0.0.${i + 1}:2377` } : undefined,
        });
    }
    const each = Math.ceil(many / names.length);
    names.forEach((name, i) => cluster.services.push({
        ID: id('s', i), Version: { Index: i }, SpecVersion: { Index: 7 }, CreatedAt: ago(8e5), UpdatedAt: ago(4000 * (i + 1)),
        Spec: {
            Name: name, Labels: name.includes('_') ? { 'com.docker.stack.namespace': name.split('_')[0] } : {},
            Mode: { Replicated: { Replicas: each } },
            TaskTemplate: {
                ContainerSpec: {
                    Image: `registry.example/${name.replace('_', '/')}:1.${i}@sha256:${'ab'.repeat(32)}`,
                    Env: ['MODE=production', 'DB_PASSWORD=hunter2', 'DATABASE_URL=postgres://app:hunter2@db', 'MOTTO=<b>text</b>'],
                    Mounts: [{ Type: 'volume', Source: 'data', Target: '/data' }],
                },
                Resources: { Reservations: { NanoCPUs: 1e8, MemoryBytes: 2 ** 26 } }, Networks: [{ Target: 'net1' }],
            },
            Orch: i === 1 ? { Routes: routes.map((one) => one.Route) } : undefined,
            UpdateConfig: { Parallelism: 2, Delay: 10e9, Order: 'start-first' },
        },
        Endpoint: {
            VirtualIPs: [{ NetworkID: 'net1', Addr: `10.0.1.${i + 2}/24` }],
            Ports: i < 2 ? [{ Protocol: 'tcp', TargetPort: 80, PublishedPort: 8080 + i, PublishMode: 'ingress' }]
                : i === 2 ? [{ Protocol: 'tcp', TargetPort: 5432, PublishedPort: 5432, PublishMode: 'ingress', HostIp: '127.0.0.1' }] : [],
        },
        UpdateStatus: i === 1
            ? { State: 'paused', StartedAt: ago(90), Message: 'update paused due to failure or early termination of task ' + id('t', 1) }
            : i === 2 ? { State: 'updating', StartedAt: ago(20), Message: 'update in progress' } : undefined,
    }));
    for (const service of cluster.services)
        service.PreviousSpec = JSON.parse(JSON.stringify(service.Spec).replace(/:1\.\d@/, ':1.0-old@').replaceAll('hunter2', 'hunter1'));
    const hostsInUse = cluster.nodes.filter((node) => node.Status.State === 'ready' && node.Spec.Availability === 'active');
    for (let i = 0; i < many; i++)
        cluster.tasks.push(task(cluster, i, i % names.length, Math.floor(i / names.length) + 1,
            hostsInUse[Math.floor(i / 3) % hostsInUse.length].ID));
    if (many >= 40 && many < 1000) {
        fail(cluster);
        cluster.problems = problems.list(cluster);
    }
    for (const service of cluster.services) {
        const running = cluster.tasks.filter((one) => one.ServiceID === service.ID && one.Status.State === 'running').length;
        service.ServiceStatus = { RunningTasks: running, DesiredTasks: each, CompletedTasks: 0 };
    }
    return cluster;
}

function makeHealthy() {
    const cluster = make(0, 3);
    const replicas = [4, 3, 1, 1, 2, 2];
    cluster.services = replicas.map((count, i) => ({
        ...cluster.services[i], UpdateStatus: undefined, ServiceStatus: { RunningTasks: count, DesiredTasks: count },
        Endpoint: { Ports: i === 3 ? [{ Protocol: 'tcp', TargetPort: 587, PublishedPort: 587, PublishMode: 'ingress' }] : [] },
    }));
    for (const [service, count] of replicas.entries())
        for (let slot = 1; slot <= count; slot++)
            cluster.tasks.push(task(cluster, cluster.tasks.length, service, slot, id('n', cluster.tasks.length % 3)));
    return cluster;
}

const task = (cluster, number, service, slot, node, status = {}, more = {}) => ({
    ID: id('t', number), Version: { Index: number }, CreatedAt: ago(5000), UpdatedAt: ago(500), ServiceID: id('s', service),
    ServiceName: names[service], Slot: slot, NodeID: node, Spec: {},
    SpecVersion: { Index: service === 2 && slot > 3 ? 6 : 7 }, DesiredState: 'running',
    Status: { Timestamp: ago(500 + slot * 40), State: 'running', Message: 'started',
        ContainerStatus: { ContainerID: 'c'.repeat(64), PID: 12 }, ...status }, ...more,
});

/** One failure of each kind. */
function fail({ tasks }) {
    const change = (at, status, more = {}) =>
        tasks[at] = { ...tasks[at], ...more, Status: { ...tasks[at].Status, Timestamp: ago(40), ...status } };
    change(3, { State: 'failed', Err: 'task: non-zero exit (137): out of memory, the limit was reached' }, { DesiredState: 'shutdown' });
    tasks.push({ ...task(null, 900, 3, 1, tasks[3].NodeID, { State: 'ready', ContainerStatus: undefined }), CreatedAt: ago(30),
        DesiredState: 'ready', Status: { State: 'ready', Timestamp: ago(30), NextAttempt: ago(-75) } });
    change(7, { State: 'pending',
        Err: 'no suitable node (insufficient resources on 3 nodes: 8 CPUs wanted by each task; 1 node not available for new tasks)',
        ContainerStatus: undefined }, { NodeID: '' });
    change(12, { State: 'preparing', ContainerStatus: undefined });
    change(21, { State: 'preparing', Err: 'No such image: registry.example/blog/site:1.9 (manifest unknown); next attempt at 12:00:10 UTC',
        NextAttempt: ago(-30), ContainerStatus: undefined });
    change(22, { State: 'complete' });
}

function move(cluster) {
    const at = Math.floor(Math.random() * cluster.tasks.length);
    const state = ['preparing', 'starting', 'running', 'running', 'running'][Math.floor(Math.random() * 5)];
    const before = cluster.tasks[at];
    return cluster.tasks[at] = { ...before, Version: { Index: cluster.index }, Status: { ...before.Status, State: state, Err: undefined } };
}

/** The task that goes, and the one that takes its place. */
function replace(cluster) {
    const at = Math.floor(Math.random() * cluster.tasks.length);
    const before = cluster.tasks[at];
    return [before, cluster.tasks[at] = { ...before, ID: id('r', ++cluster.replaced), CreatedAt: ago(0) }];
}

const files = [['bin', 2 ** 31 + 2 ** 27, '/usr/bin'], ['etc', 2 ** 31], ['home', 2 ** 31], ['usr', 2 ** 31],
    ['<img src=x onerror=alert(1)>.txt', 420], ['app.conf', 420]]
    .map(([name, mode, linkTarget = '']) => ({ name, mode, linkTarget, size: 1234 * name.length, mtime: ago(90_000) }));

/** What a node holds on its disk. */
const stored = (node) => ({
    Images: [['postgres:17', 4.2e8, 1], ['busybox', 4.4e6, 1], ['registry.example/shop/web:1.0', 9.1e7, 2],
        ['registry.example/shop/web:0.9', 9e7, 0], ['registry.example/metrics:1.6', 3e7, 0]]
        .slice(node % 2).map(([name, size, users], i) => ({
        Id: `sha256:${String(i + node % 2).repeat(64)}`, RepoTags: [name], Size: size, SharedSize: 4e6, Containers: users,
        RepoDigests: name.includes('metrics') ? [`registry.example/metrics@sha256:${'ab'.repeat(32)}`] : [],
        Created: i === 1 ? 0 : Date.now() / 1000 - 1e6,
    })),
    Volumes: ['data', 'old-data', 'e'.repeat(64)].slice(0, 3 - node).map((name, i) => ({
        Name: name, Driver: 'local', CreatedAt: ago(1e6), Labels: i === 2 ? { 'com.docker.volume.anonymous': '' } : {},
        UsageData: { Size: 3e8 * (i + 1), RefCount: i === 0 ? 2 : 0 },
    })),
});

const containers = [['db', 'postgres:17', 'running', 5432], ['old', 'busybox', 'exited'],
    [`shop_web.1.${'a'.repeat(25)}`, 'registry.example/shop/web:1.0', 'running']].map(([name, image, state, port], i) => ({
    Id: String(i).repeat(64), Names: [`/${name}`], Image: image, State: state, Status: state, Created: Date.now() / 1000 - 4000 * (i + 1),
    Ports: port ? [{ PublicPort: port, PrivatePort: port, Type: 'tcp' }] : [],
    Labels: i === 2 ? { 'com.docker.swarm.task.id': id('t', 0) } : {},
    ImageID: stored(0).Images.find((one) => one.RepoTags[0] === image).Id, Mounts: i === 0 ? [{ Type: 'volume', Name: 'data' }] : [],
}));

/** As in a followed log, the earlier lines come task by task, and not in the order of time. */
function log(response, cluster, of, query) {
    const hasDetails = query.get('details') === '1';
    response.writeHead(200, { 'Content-Type': 'application/vnd.docker.multiplexed-stream' });
    const writers = cluster.tasks.filter((one) => one.ServiceID === of || one.ID === of || of === 'db').slice(0, 20);
    const lines = ['GET /index.html 200 3 ms', 'connected to redis://:hunter2@cache', '\x1b[32minfo\x1b[0m cache filled with 1,204 entries',
        '\x1b[1;31merror\x1b[0m upstream <b>timed out</b>\x1b]0;another title\x07\x1b[2J'];
    let number = 0;
    const say = (age = 0) => {
        const writer = writers[number++ % writers.length];
        const text = lines[number % lines.length];
        const details = hasDetails
            ? `com.docker.swarm.node.id=${writer.NodeID},com.docker.swarm.service.id=${of},com.docker.swarm.task.id=${writer.ID},`
                + `com.docker.swarm.task.name=service.${writer.Slot || writer.NodeID} ` : '';
        const body = Buffer.from(`${ago(age).replace('Z', `${String(number % 1e6).padStart(6, '0')}Z`)} ${details}${text}\n`);
        const head = Buffer.alloc(8);
        head[0] = text.includes('error') ? 2 : 1;
        head.writeUInt32BE(body.length, 4);
        response.write(Buffer.concat([head, body]));
    };
    const notice = Buffer.from('lines may be missing: <b>node-5</b> is down\n');
    if (query.get('notices') === '1' && query.has('since'))
        response.write(Buffer.concat([Buffer.from([4, 0, 0, 0, 0, 0, 0, notice.length]), notice]));
    for (let i = 0; i < 40; i++)
        if (!(Date.parse(ago(i % 7 * 500)) < Date.parse(query.get('since')))) say(i % 7 * 500);
    if (query.get('follow') !== '1') {
        response.end();
        return;
    }
    const writing = setInterval(say, 2000);
    response.on('close', () => clearInterval(writing));
}

function stats(response) {
    response.writeHead(200, { 'Content-Type': 'application/json' });
    const sum = { cpu: 0, bytes: 0 };
    const say = (number, time) => {
        sum.cpu += 1e9 * (0.2 + 0.15 * Math.sin(number / 4));
        sum.bytes += 20_000 + 15_000 * Math.sin(number / 3);
        response.write(`${JSON.stringify({ read: time, cpu_stats: { cpu_usage: { total_usage: sum.cpu } }, memory_stats: { usage: 5e7 + 1e7 * Math.sin(number / 9), limit: 2 ** 28, stats: {} }, networks: { eth0: { rx_bytes: sum.bytes, tx_bytes: sum.bytes / 2 } } })}\n`);
    };
    for (let i = 0; i < 80; i++) say(i, ago(80 - i));
    let number = 80;
    const reading = setInterval(() => say(number++, ago(0)), 1000);
    response.on('close', () => clearInterval(reading));
}
