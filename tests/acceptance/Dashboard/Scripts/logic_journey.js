// The modules of the pages that need no browser.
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
        const names = 'api consent logbuffer masking problems runs series shell slots stacktext states storage versions yaml';
        for (const name of names.split(' '))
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
const slots = (tasks, service) => lib.findSlots(tasks, { service, problemOf: () => undefined, isNodeDown: (id) => id === 'lost' })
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

step('a pasted file hides its passwords in every style, but not the names of variables', () => {
    for (const [text, masked = text] of [
        ['environment: {USER: wp, PASSWORD: "a, b", KEY: c}', 'environment: {USER: wp, PASSWORD: §, KEY: §}'],
        ['environment: [USER=wp, TOKEN_A=abc]', 'environment: [USER=wp, TOKEN_A=§]'],
        ['x-env: &env # shared\n  API_KEY: abc', 'x-env: &env # shared\n  API_KEY: §'],
        ['environment:\n  KEY: ${KEY:-abc}', 'environment:\n  KEY: §'],
        ['environment:\n  KEY: ${KEY} # stored'], ['environment: {PASSWORD: "${DB_PASSWORD}"}'],
    ])
        assert.equal(lib.maskStackFile(text), masked.replaceAll('§', lib.hidden));
});

step('the commands of a problem stand apart from its sentences, and no encoded URL is shown', () => {
    assert.deepEqual(lib.splitAdvice('It is full. To free it, run "orch volume rm a", or "orch node rm b". Then wait.'), {
        lead: 'It is full.',
        steps: [{ text: 'To free it, run' }, { command: 'orch volume rm a' }, { text: 'or' }, { command: 'orch node rm b' },
            { text: 'Then wait.' }],
    });
    assert.deepEqual(lib.splitAdvice('Data is lost: restore it (orch volume ls)'),
        { lead: 'Data is lost.', steps: [{ text: 'Restore it' }, { command: 'orch volume ls' }] });
    assert.deepEqual(lib.splitAdvice('Set "restart: always".'), { lead: 'Set "restart: always".', steps: [] });
    assert.equal(lib.worded('no response from https://10.0.0.2:2377/peer-images/d2ViOjE/v2/web/blobs/sha256:1d: timeout', { Subject: 'a' }),
        'No response from 10.0.0.2:2377: timeout');
});

step('a route is added as text, and the address of a watch is split into its fields', () => {
    assert.equal(lib.withRoute('a: 1 # one\n\n', 'null', '*.a]'),
        'a: 1 # one\n---\nservices:\n  "null":\n    x-orch:\n      routes: ["*.a]"]\n');
    for (const source of ['git@host:a.git', 'https://host/a.git#main', 'ssh://host:22/a#:one/two', 'git://host/a#v1:a:b'])
        assert.equal(lib.gitSource(...Object.values(lib.gitParts(source))), source);
});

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

step('problems are ordered by harm, causes first among equals, and silenced ones last', () => assert.deepEqual(lib.byHarm([
    { Key: 'silenced', Severity: 'critical', SilencedUntil: '2026-01-01T00:00:00Z' }, { Key: 'notice', Severity: 'notice' },
    { Key: 'node', Severity: 'warning' }, { Key: 'service', Severity: 'warning' }, { Key: 'route', Severity: 'critical' },
]).map((one) => `${one.Key} ${lib.needsPerson(one)}`), ['route true', 'node true', 'service true', 'notice false', 'silenced false']));

step('the texts of a problem get local times, and its subject keeps its spelling', () => {
    const [today, earlier] = [new Date(2026, 2, 9, 14, 5, 9, 123), new Date(2026, 1, 3, 8, 7, 59)];
    assert.equal(lib.worded(`from ${earlier.toISOString()} to ${today.toISOString()}`, { Subject: 'data' }, today),
        `From ${earlier.toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' })} to ${today.toLocaleTimeString()}`);
    assert.equal(lib.worded('shop.example has no certificate', { Subject: 'shop.example' }), 'shop.example has no certificate');
});

step('a service whose problem is silenced is still down, but not red', () => assert.deepEqual(
    [undefined, '2026-01-01T00:00:00Z'].map((SilencedUntil) =>
        lib.serviceState(service('a', 0, 1), { Severity: 'critical', SilencedUntil })),
    [{ word: 'Down', tone: 'fails' }, { word: 'Down', tone: 'ended' }]));

step('a service names an image by its digest, or else by its tag', () => {
    const image = { Id: 'sha256:1d', RepoTags: ['nginx:latest', 'registry:5000/web:latest'], RepoDigests: ['nginx@sha256:d1'] };
    const names = (Image, ImageDigest) => lib.namesImage({ ContainerSpec: { Image }, ImageDigest }, image);
    for (const name of ['nginx', 'docker.io/library/nginx:latest', 'registry:5000/web', 'nginx:1@sha256:d1', 'web@sha256:1d', 'sha256:1d'])
        assert.ok(names(name), name);
    assert.deepEqual([names('nginx:1'), names('nginx@sha256:d2'), names('nginx', 'sha256:d2'), names('nginx:1', 'sha256:d1')],
        [false, false, false, true]);
});

step('a finished service is completed, and one scaled to zero is stopped', () => assert.deepEqual(
    [{ CompletedTasks: 1 }, {}, { DesiredTasks: 2, RunningTasks: 1 }].map((ServiceStatus) =>
        lib.serviceState(service('a', 0, 0, { ServiceStatus })).word),
    ['Completed', 'Stopped', 'Starting']));

step('a change that takes something away is sent again with the consent to exactly that', async () => {
    const [consent, sent] = [lib.consenting({ Losses: [{ Key: 'shown' }] }), []];
    const send = async ({ accept }) => {
        sent.push([...accept]);
        if (!accept.includes('other'))
            throw new lib.Refusal(409, 'refused', [{ Member: 'Loss', Item: 'other', Message: 'after this change …' }]);
    };
    await assert.rejects(consent(send), /Confirm again/);
    await consent(send);
    assert.deepEqual(sent, [['shown'], ['shown', 'other']]);
});

step('charts break at gaps and have round axes', () => {
    assert.equal(lib.outline([0, 5, null, 10, 10], 10).line.match(/M/g).length, 2);
    assert.deepEqual(lib.thinned([1, null, null, 2, 4], 3), [1, null, 3]);
    assert.deepEqual([lib.roundUp(100), lib.roundUp(1000), lib.roundUp(310), lib.roundUp(5 << 20, 2)], [100, 1000, 400, 8 << 20]);
});

step('a command keeps its words through the text field', () => {
    const words = ['sh', '-c', 'echo "it\'s $HOME"\nexit', ''];
    assert.deepEqual(lib.splitWords(lib.joinWords(words)), words);
    assert.throws(() => lib.splitWords('echo "a'), /unmatched " character/);
});

step('the colours of the editor change no character', () => {
    for (const text of ['  - "a: b" # c', 'key: 12', 'url: http://a#b', "it's: 'x", '', '- - a:', '"k": [1, "two"]'])
        assert.equal(lib.yamlChunks(text).map((chunk) => chunk.text).join(''), text);
    assert.deepEqual(lib.yamlChunks('a: "b" # c').map((chunk) => chunk.kind).filter(Boolean), ['key', 'string', 'comment']);
});

run();
