// The modules of the pages that decide without a browser.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');
const { step, run } = require('../../../integration/Clients/Scripts/steps.js');

const lib = {};

step('the modules load without a document', async () => {
    // Node reads a .js file as a module only below a package.json that says so.
    const folder = fs.mkdtempSync(path.join(os.tmpdir(), 'orch-pages-'));
    try {
        fs.cpSync(path.join(__dirname, '../../../../src/Dashboard/Web/lib'), folder, { recursive: true });
        fs.writeFileSync(path.join(folder, 'package.json'), '{"type": "module"}');
        for (const name of 'diagnosis logbuffer masking quorum runs series shell slots states versions yaml'.split(' '))
            Object.assign(lib, await import(path.join(folder, `${name}.js`)));
    } finally {
        fs.rmSync(folder, { recursive: true });
    }
});

let made = 0;
const task = (ID, State, DesiredState, more) => ({
    ID, Slot: 1, NodeID: 'a', DesiredState, Status: { State }, Version: { Index: ++made },
    CreatedAt: new Date(made * 1000).toISOString(), ...more,
});
const slots = (tasks, service) => lib.findSlots(tasks, { service, troubleOf: () => undefined, isNodeDown: (id) => id === 'lost' })
    .map((slot) => `${slot.task.ID} ${slot.look}`);

step('a slot shows the task that runs, although a newer replacement was stopped again', () =>
    assert.deepEqual(slots([task('old', 'running', 'running'), task('new', 'shutdown', 'shutdown')]), ['old runs']));

step('a slot shows both tasks while the new one starts first, and the old one after the new one has failed', () => {
    const old = task('old', 'running', 'running');
    assert.deepEqual(slots([old, task('new', 'starting', 'running')]), ['old runs', 'new starts']);
    assert.deepEqual(slots([old, task('new', 'failed', 'shutdown')]), ['old runs']);
});

step('a slot without a wanted task shows its failure, and nothing after a stop', () => {
    assert.deepEqual(slots([task('a', 'shutdown', 'shutdown'), task('b', 'failed', 'shutdown')]), ['b fails']);
    assert.deepEqual(slots([task('a', 'failed', 'shutdown'), task('b', 'shutdown', 'shutdown')]), []);
});

step('a task on a lost node and one without its image do not look healthy', () => {
    assert.deepEqual(slots([task('a', 'running', 'running', { NodeID: 'lost' })]), ['a fails']);
    assert.deepEqual(slots([task('a', 'running', 'shutdown', { NodeID: 'lost', Slot: 0 })]), []);
    assert.deepEqual(slots([task('a', 'preparing', 'running', { Status: { State: 'preparing', Err: 'No such image' } })]), ['a fails']);
});

step('a job between its runs shows its schedule or its last failure', () => assert.deepEqual(
    [[], ['failed', 'succeeded'], ['succeeded', 'timed_out', 'skipped'], ['failed', 'running']]
        .map(states => lib.idleState({ ScheduleStatus: { Next: '2026-01-01', Runs: states.map(State => ({ State })) } })?.word),
    ['Scheduled', 'Scheduled', 'Timed out', undefined]));
step('a job shows only its present run', () => assert.deepEqual(slots(
    [1, 2].map((Index) => task(`run${Index}`, 'complete', 'complete', { Slot: Index, JobIteration: { Index } })),
    { Spec: { Mode: { ReplicatedJob: {} } }, JobStatus: { JobIteration: { Index: 2 } } }), ['run2 ended']));

step('passwords in URLs and parameters are hidden', () => {
    for (const text of [
        'postgres://app:§@db/shop', 'redis://:§@cache:6379', 'amqp://a:§@one,amqp://b:§@two', 'rest:https://me@example.org:§@host/',
        '{"url":"mysql://root:§@db","mail":"a@b"}', 'jdbc:postgresql://db/shop?user=app&password=§&ssl=true', 'run --api-key=§ now',
        'Server=db;Pwd=§;Port=1', 'root:§@tcp(db:3306)/shop',
    ])
        for (const password of ['hunter2', '12345', ...text.includes('://app') ? ['p@ss/w:rd#1'] : []])
            assert.equal(lib.mask(text.replaceAll('§', password)), text.replaceAll('§', lib.hidden));
    assert.equal(lib.mask(`https://${'t'.repeat(40)}@git.example/shop`), `https://${lib.hidden}@git.example/shop`);
});

step('text that only resembles a password stays', () => {
    for (const text of [
        'https://shop.example:8443/users/a@b', 'ssh://admin@node1:22', 'http://[::1]:80/a@b', 'registry:5000/app@sha256:ab', 'mode=fast',
        '{"url":"http://db:80","mail":"a@b"}', 'PGPASSWORD=$(cat /run/secrets/db) psql',
    ])
        assert.equal(lib.mask(text), text);
    assert.equal(lib.maskVariable('DB_PASSWORD_FILE', '/run/secrets/db'), '/run/secrets/db');
});

step('a stack file hides secret variables of any length, and keeps the names of secrets', () => assert.equal(
    lib.maskStackFile('web:\n  environment:\n    KEY: |\n      one\n      two\n    URL: "a://b:c@d"\n    MODE: fast\n  backup:\n    password: name'),
    'web:\n  environment:\n    KEY: §\n    URL: "a://b:§@d"\n    MODE: fast\n  backup:\n    password: name'.replaceAll('§', lib.hidden)));

const line = (at, text) => ({ at: lib.sortableTime(`2025-01-01T00:00:${at}Z`), source: '#1', text });

step('log lines are ordered by their times, to the nanosecond, and the newest are kept', () => {
    const buffer = new lib.LogBuffer(4);
    for (const [at, text] of [['02', 'c'], ['02.5', 'e'], ['01', 'a'], ['02.000000001', 'd'], ['01', 'b']])
        buffer.add(line(at, text));
    assert.deepEqual([buffer.lines.map((one) => one.text).join(''), buffer.isCut], ['bcde', true]);
});

step('lines that come again after a reconnection are left out, and repeated lines are not', () => {
    const buffer = new lib.LogBuffer(100);
    ['x', 'x'].forEach((text) => buffer.add(line('01', text)));
    buffer.reconnect();
    ['x', 'x', 'y'].forEach((text) => buffer.add(line('01', text)));
    assert.equal(buffer.lines.map((one) => one.text).join(''), 'xxy');
});

const service = (ID, RunningTasks, DesiredTasks, more) =>
    ({ ID, Spec: { Name: ID, Mode: { Replicated: {} } }, ServiceStatus: { RunningTasks, DesiredTasks }, ...more });
const manager = (ID, State) => ({ ID, Status: { State }, ManagerStatus: { Reachability: State === 'down' ? 'unreachable' : 'reachable' } });
const trouble = (ID, Cause, Reason = '') => ({ ID, Name: ID, Cause, Reason, Tasks: Cause === 'Task' ? ['t'] : [] });
const byId = (all) => new Map(all.map((one) => [one.ID, one]));
const diagnose = (troubles, services, { nodes = [], routes = [] } = {}) =>
    lib.diagnose({ troubles, services: byId(services), nodes: byId(nodes), routes, now: 0 });
const kinds = (problem) => problem.fixes.map((fix) => fix.kind);

step('problems are ordered by harm, with one for each subject', () => {
    const found = diagnose(
        [trouble('old', 'Rollback'), trouble('api', 'UpdatePaused'), trouble('api', 'Task', 'No such image'), trouble('db', 'Task'),
            trouble('c', 'NodeUnreachable')],
        [service('old', 1, 1), service('api', 2, 3, { PreviousSpec: {}, UpdateStatus: { State: 'paused' } }), service('db', 0, 1)],
        { nodes: [manager('a', 'ready'), manager('b', 'ready'), manager('c', 'down')] });
    assert.deepEqual(found.map((one) => `${one.severity}: ${one.title}`),
        ['critical: c is down', 'critical: db is down', 'warning: The update of api has stopped', 'notice: old was rolled back']);
    assert.match(found[0].advice, /2 of 3 managers remain: the loss of another one stops the cluster/);
    assert.deepEqual(kinds(found[2]), ['rollBack', 'image']);
});

step('each failure gets the fix for its cause first', () => {
    for (const [reason, kind] of [
        ['No such image: hello:lates', 'image'], ['task: non-zero exit (137): out of memory', 'resources'],
        ['task: non-zero exit (3)', 'log'],
        ['unhealthy container: exec: "curl": executable file not found in $PATH', 'healthCheck'], ['task: non-zero exit (127)', 'command'],
        ['unhealthy container: the health check needs curl, which the image lacks', 'healthCheck'],
        ['no suitable node (scheduling constraints not satisfied on 3 nodes)', 'constraints'],
        ['listens on 80/tcp, not on 8000/tcp', 'ports'],
        ['volume data is on node b, which is down: go on from a backup with "orch volume restore data"', 'restore'],
        ['something new', 'log'],
    ])
        assert.equal(kinds(diagnose([trouble('web', 'Task', reason)], [service('web', 0, 1)])[0])[0], kind, reason);
});

step('no rollback is offered after a rollback, because it would lead to the version that failed', () => {
    const [found] = diagnose([trouble('web', 'Task')],
        [service('web', 0, 1, { PreviousSpec: {}, UpdateStatus: { State: 'rollback_paused' } })]);
    assert.ok(!kinds(found).includes('rollBack'));
});

step('a certificate is a problem if it has expired, or expires soon and is not renewed by the cluster', () => {
    const routes = [['soon', 'secret', 3], ['renewed', 'acme', 3], ['late', 'secret', 90], ['over', 'acme', -1]]
        .map(([Host, Source, days]) => ({ Route: { Host }, Certificate: { Source, NotAfter: new Date(days * 864e5).toISOString() } }));
    assert.deepEqual(diagnose([], [], { routes }).map((one) => one.title),
        ['The certificate of over has expired', 'The certificate of soon expires in 3 days']);
});

step('the quorum counts the managers that may still fail', () => assert.deepEqual(
    ['r', 'rr', 'rrr', 'rrd', 'rdd', 'rrrrd'].map((states) =>
        lib.quorumOf([...states].map((one) => manager('', one === 'r' ? 'ready' : 'down'))).spare),
    [0, 0, 1, 0, -1, 1]));

step('a finished service is completed, and one scaled to zero is stopped', () => assert.deepEqual(
    [{ CompletedTasks: 1 }, {}, { DesiredTasks: 2, RunningTasks: 1 }].map((ServiceStatus) =>
        lib.serviceState(service('a', 0, 0, { ServiceStatus })).word),
    ['Completed', 'Stopped', 'Starting']));

step('the difference of a rollback undoes all later versions, without what they undid themselves', () => {
    const change = (Name, Action, ...settings) =>
        ({ Kind: 'service', Name, Action,
            Settings: settings.map(([name, Before, After]) => ({ Name: name, Action: 'updated', Before, After })) });
    const history = [
        [change('web', 'created')], [change('web', 'updated', ['Image', 'a:1', 'a:2'], ['Replicas', '1', '2']), change('brief', 'created')],
        [change('web', 'updated', ['Image', 'a:2', 'a:3'], ['Replicas', '2', '1']), change('brief', 'removed'), change('new', 'created'),
            change('old', 'removed')],
    ].map((Changes, i) => ({ Number: i + 1, Changes }));
    assert.deepEqual(lib.rollbackChanges(history, 1)
        .map((one) => [one.Name, one.Action, ...one.Settings.map((s) => `${s.Before} ${s.After}`)]),
        [['web', 'updated', 'a:3 a:1'], ['new', 'removed'], ['old', 'created']]);
});

step('charts break at gaps and have round axes', () => {
    assert.equal(lib.outline([0, 5, null, 10, 10], 10).line.match(/M/g).length, 2);
    assert.deepEqual(lib.thinned([1, null, null, 2, 4], 3), [1, null, 3]);
    assert.deepEqual([lib.roundUp(100), lib.roundUp(1000), lib.roundUp(310), lib.roundUp(5 << 20, 2)], [100, 1000, 400, 8 << 20]);
});

step('a command keeps its words through the text field', () => {
    const words = ['sh', '-c', 'echo "it\'s $HOME"\nexit', ''];
    assert.deepEqual(lib.splitWords(lib.joinWords(words)), words);
    assert.throws(() => lib.splitWords('echo "a'), /without an end/);
});

step('the colours of the editor change no character', () => {
    for (const text of ['  - "a: b" # c', 'key: 12', 'url: http://a#b', "it's: 'x", '', '- - a:', '"k": [1, "two"]'])
        assert.equal(lib.yamlChunks(text).map((chunk) => chunk.text).join(''), text);
    assert.deepEqual(lib.yamlChunks('a: "b" # c').map((chunk) => chunk.kind).filter(Boolean), ['key', 'string', 'comment']);
});

run();
