// Every page of the dashboard in light and dark, wide and narrow: a picture of each, and the rules of axe on each. Then large clusters.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { dashboard, launch, open, picture } = require('./browser.js');
const { play } = require('./manager.js');

const pages = {
    overview: '/',
    changes: '/changes',
    stacks: '/stacks',
    stack: '/stacks/shop',
    versions: '/stacks/shop?show=versions',
    mounts: '/stacks/shop?show=mounts',
    variables: '/stacks/shop?show=variables',
    stackHistory: '/stacks/shop?show=history',
    builds: '/builds',
    newStack: '/deploy',
    fromGit: '/deploy?show=git',
    stackLogs: '/stacks/shop?show=logs',
    services: '/services',
    service: '/services/shop_api',
    history: '/services/shop_api?show=history',
    logs: '/services/shop_api?show=logs',
    settings: '/services/shop_api?show=settings',
    tasks: '/services/mail_smtp?show=tasks',
    updating: '/services/shop_db',
    task: `/tasks/t${'20'.padStart(24, '0')}`,
    failed: `/tasks/t${'3'.padStart(24, '0')}`,
    files: `/tasks/t${'20'.padStart(24, '0')}?show=files`,
    nodes: '/nodes',
    node: `/nodes/n${'1'.padStart(24, '0')}`,
    containers: '/containers',
    container: '/containers/db',
    routes: '/routes',
    route: '/routes/shop.example',
    stored: '/images',
    kept: '/volumes',
    volume: '/volumes/data',
    missing: '/nowhere',
};
const looks = {
    light: {}, dark: { colorScheme: 'dark' }, narrow: { viewport: { width: 390, height: 800 } },
    'narrow-dark': { colorScheme: 'dark', viewport: { width: 390, height: 800 } },
};
const axe = fs.readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
const folder = process.env.SHOTS;
const socket = path.join(process.env.DOCKER_HOST.replace('unix://', ''), '..', 'played.sock');
let browser;
step('a browser starts', async () => browser = await launch());

/** Plays a cluster, shows it, and ends both. */
async function show(cluster, options, act) {
    const manager = await play(socket, cluster);
    let server, page;
    try {
        server = await dashboard(socket);
        page = await open(browser, server.address, options);
        await act(page, server.address, manager);
        assert.deepEqual(page.faults, []);
    } finally {
        await page?.context().close();
        server?.end();
        manager.end();
    }
}

/** Opens a page as a link does, without loading the document again. */
const visit = (page, path) => page.evaluate(async (to) => (await import('/web/lib/navigation.js')).go(to), path);

const problemOn = (page, text) => page.getByRole('list', { name: 'Problems' }).getByRole('listitem').filter({ hasText: text });

for (const [look, options] of Object.entries(looks)) {
    step(`every page in ${look}`, () => show({}, options, async (page) => {
        await page.getByText('node-5 is down').waitFor();
        await page.evaluate(`${axe}; 0`);
        const wrong = [];
        for (const [name, path] of Object.entries(pages)) {
            await visit(page, path);
            await page.getByRole('heading', { level: 1 }).waitFor().catch(async () => {
                throw new Error(`${name} shows only: ${await page.locator('body').innerText()}`);
            });
            await page.waitForTimeout(400); // the first lines of a log, the first charts
            await picture(page, `${folder}/${name}-${look}.png`);
            const overflow = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
            if (overflow > 0) wrong.push(`${name} is ${overflow} pixels too wide`);
            if ((await page.content()).includes('hunter')) wrong.push(`${name} shows a password`);
            const { violations } = await page.evaluate(() => axe.run());
            wrong.push(...violations.flatMap((rule) =>
                rule.nodes.map((node) => `${name}: ${rule.id}: ${node.target} ${node.failureSummary.replaceAll('\n', ' ')}`)));
        }
        assert.deepEqual(wrong, []);
    }));
}

step('the first page of a healthy cluster says so, with addresses, usage, quorum, certificates, backups and changes', () =>
    show({ isHealthy: true }, { viewport: { width: 1360, height: 790 } }, async (page) => {
        await page.getByRole('heading', { name: 'No problems.' }).waitFor();
        assert.equal(await page.getByRole('link', { name: 'shop.example', exact: true }).getAttribute('href'), 'https://shop.example');
        await page.getByRole('row', { name: /^web Healthy 4\/4 \d+% \d+ MiB/ }).waitFor();
        await page.getByRole('row', { name: /^node-1 ?Leader Ready \d+% [\d.]+ GiB 41%/ }).waitFor();
        for (const name of [/Quorum 3 of 3 managers/, /Certificates 2 valid/, /Backups \d+ minutes ago/])
            await page.getByRole('link', { name }).waitFor();
        await page.getByText('image 0.9 → 1.0').waitFor();
        await picture(page, `${folder}/healthy.png`);
    }));

step('every problem has a button, the worst is first, and the tab counts those that need a person', () => show({}, {}, async (page) => {
    await page.getByText('node-5 is down').waitFor();
    await page.getByRole('button', { name: /^Show \d+ more/ }).click();
    await page.getByText('Volume data is not backed up').waitFor();
    const rows = await page.locator('.problems > li')
        .evaluateAll((all) => all.map((row) => [row.className, row.querySelectorAll('.actions > *').length]));
    assert.deepEqual(rows.filter(([, buttons]) => buttons === 0), []);
    assert.equal(rows.map(([severity]) => severity[0]).join(''), 'ccccwwwwwne');
    assert.equal(await page.title(), '(9) Overview · orch');
    assert.doesNotMatch(await page.locator('.problems').innerText(), /\dT\d\d:/);
    await picture(page, `${folder}/problems.png`);
}));

step('a crash shows its last lines as text, and a button for each known remedy', () => show({}, {}, async (page) => {
    await visit(page, '/services/mail_smtp');
    const crash = problemOn(page, 'mail_smtp runs 7 of 8 tasks');
    const lines = (await crash.locator('pre').innerText()).split('\n');
    assert.deepEqual(lines.slice(1), ['connected to redis://:••••••@cache', 'info cache filled with 1,204 entries',
        'error upstream <b>timed out</b>', 'GET /index.html 200 3 ms']);
    assert.deepEqual(await crash.locator('.actions > *').allTextContents(), ['Change resources', 'Show logs']);
    assert.equal(await crash.getByRole('link', { name: 'Show logs' }).getAttribute('href'), pages.failed);
    await page.locator('figure').first().waitFor();
    await picture(page, `${folder}/crash.png`);
    await visit(page, '/services/batch_import');
    await page.getByRole('heading', { level: 1, name: 'batch_import' }).waitFor();
    assert.equal(await page.locator('figure').count(), 0); // none of its tasks was sampled
}));

step('only a service whose tag is known to have moved is marked', () => show({}, {}, async (page) => {
    await visit(page, pages.services);
    const marked = page.getByRole('row').filter({ hasText: 'newer image' });
    await marked.waitFor();
    assert.match(await marked.innerText(), /shop_api/);
}));

step('a past event is acknowledged, and a problem is silenced and counts again', () => show({}, {}, async (page) => {
    const counts = (number) => page.waitForFunction((start) => document.title.startsWith(start), `(${number})`);
    await visit(page, pages.volume);
    await problemOn(page, 'has lost its last writes').getByRole('button', { name: 'Acknowledge' }).click();
    await counts(8);
    const backup = problemOn(page, 'is not backed up');
    await backup.getByRole('button', { name: 'Silence', exact: true }).click();
    await page.getByRole('dialog').getByRole('combobox').selectOption('8 hours');
    await page.getByRole('dialog').getByRole('button', { name: 'Silence', exact: true }).click();
    await backup.getByText('Silence expires in 7 hours').waitFor();
    await counts(7);
    await backup.getByRole('button', { name: 'Unsilence' }).click();
    await counts(8);
}));

for (const [cluster, heading, note] of [
    [{ incomplete: 'node-2 runs an older release' }, 'Cannot check for problems', 'node-2 runs an older release'],
    [{ survives: false }, 'No problems, but the cluster depends on 1 node', 'Does not survive'],
]) {
    step(`not all is well above "${note}"`, () => show({ isHealthy: true, ...cluster }, {}, async (page) => {
        await page.getByText(note).waitFor();
        assert.equal(await page.getByRole('heading', { level: 1 }).innerText(), heading);
    }));
}

step('a drain says what stops and moves', () => show({}, {}, async (page) => {
    await visit(page, pages.node);
    await page.getByRole('button', { name: 'Drain' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('volume data would be copied from node-2 to node-3').waitFor();
    assert.match(await dialog.innerText(), /shop_db would be down[^]*3 tasks would move: shop_db, shop_web\s+1 task would stop: metrics/);
    await page.screenshot({ path: `${folder}/drain.png` });
}));

step('a manager is not demoted if it has the only copy of data, or is back', () => show({}, {}, async (page, _, manager) => {
    const node = manager.cluster.nodes[4];
    await page.getByText('node-5 is down').waitFor();
    manager.tell({ Nodes: [Object.assign(node, { ManagerStatus: { Reachability: 'unreachable' } })] });
    await page.getByText('3 of 4 managers').waitFor();
    await page.getByRole('button', { name: 'Remove node' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('volume shop_data would be unavailable without <b>its node</b>').waitFor();
    await dialog.getByLabel('Type node-5 to confirm').fill('node-5');
    for (const [state, refusal] of [['down', 'the only up-to-date copy'], ['ready', 'node-5 is back']]) {
        node.Status.State = state;
        await dialog.getByRole('button', { name: 'Remove', exact: true }).click();
        await dialog.getByRole('alert').getByText(refusal).waitFor();
    }
    assert.deepEqual(manager.requests, [`DELETE /nodes/${node.ID}`]);
    page.faults = page.faults.filter((fault) => !fault.includes('409')); // the browser notes each refused call
}));

step('a port on one address is shown there, and the image of a service is not unused', () => show({}, {}, async (page) => {
    await visit(page, '/networks');
    await page.getByRole('row', { name: /^127\.0\.0\.1:5432 the loopback address/ }).waitFor();
    await visit(page, pages.stored);
    await page.getByRole('button', { name: 'Remove unused images' }).click();
    assert.match(await page.getByRole('dialog').innerText(), /Remove 1 unused image[^]*: registry\.example\/shop\/web:0\.9\. /);
}));

step('the overview counts the volumes that have their first backup', () => show({ isHealthy: true }, {}, async (page) => {
    await page.route('**/api/orch/volumes', (call) => call.fulfill({
        json: [{ Instant: new Date() }, {}, null]
            .map((Backup) => ({ Volume: { Users: [{}], Policy: { Backup: Backup && {} }, Status: { Backup } } })),
    }));
    await page.reload();
    await page.getByRole('link', { name: /Backups 1 of 3 volumes 1 not backed up yet, 1 not set up/ }).waitFor();
}));

step('a step that gives data up is no button of its problem', () => show({}, {}, async (page) => {
    const lost = problemOn(page, 'node-5 is down');
    await lost.getByRole('button', { name: 'Remove node' }).waitFor();
    assert.deepEqual(await lost.locator('.actions > *').allTextContents(), ['Show node']);
}));

step('the commands of an advice are folded, and stand on lines of their own', () => show({}, {}, async (page) => {
    const backup = problemOn(page, 'is not backed up');
    await backup.getByText('Free some space.').waitFor();
    assert.doesNotMatch(await backup.innerText(), /orch volume/);
    await backup.getByText('What to do').click();
    assert.deepEqual(await backup.locator('details code').allTextContents(), ['orch volume backup data', 'orch volume verify data']);
}));

step('the builds of deploys are listed', () => show({}, {}, async (page) => {
    await visit(page, pages.builds);
    await page.getByRole('row', { name: /^shop_web:latest ci / }).waitFor();
}));

step('a stopped update names its task, and its rollback shows the difference without passwords', () => show({}, {}, async (page) => {
    await visit(page, pages.service);
    const problem = problemOn(page, 'The update of service shop_api has failed');
    await problem.getByText('termination of task shop_api.1').waitFor();
    await problem.getByRole('button', { name: 'Roll back' }).click();
    const text = await page.getByRole('dialog').innerText();
    assert.match(text, /api:1\.1 → \S+api:1\.0-old[^]*DB_PASSWORD/);
    assert.doesNotMatch(text, /hunter/);
}));

step('the log of a stack has the lines of all its services, and says which are gone', () => show({}, {}, async (page) => {
    await visit(page, pages.stackLogs);
    for (const name of [/^api /, /^web /])
        await page.locator('.lines .source').getByText(name).first().waitFor();
    await page.getByLabel('Range').selectOption('Last 24 hours');
    await page.getByText('Lines may be missing: <b>node-5</b> is down.').waitFor();
}));

step('a mark of the history leads to its period, and from there to its log', () => show({}, {}, async (page) => {
    await visit(page, pages.history);
    await page.getByText('The history of node node-5 is missing').waitFor();
    await page.getByRole('listitem').filter({ hasText: 'shop_api <b>loses</b> processes' }).getByRole('button').click();
    await page.waitForURL(/until=/);
    await page.getByRole('link', { name: 'Logs for this period' }).click();
    assert.equal(await page.getByLabel('Range').inputValue(), 'between');
    const from = Date.parse(await page.getByLabel('From').inputValue());
    assert.equal(Math.round((Date.now() - from) / 3_600_000), 9);
}));

step('a log is in the order of time, also in a range and in its download', () => show({}, {}, async (page) => {
    await visit(page, pages.logs);
    const times = () => page.locator('.lines time').evaluateAll((all) => all.map((one) => one.dateTime));
    await page.locator('.lines time').nth(39).waitFor();
    const shown = await times();
    assert.deepEqual(shown, [...shown].sort());
    await page.getByLabel('Range').selectOption('Last 15 minutes');
    await page.locator('.lines time').first().waitFor();
    assert.ok(Date.now() - Date.parse((await times())[0]) < 1_000_000);
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: 'Download' }).click()]);
    const lines = fs.readFileSync(await download.path(), 'utf8').trim().split('\n');
    assert.deepEqual([download.suggestedFilename(), lines.length], ['shop_api.log', 12]);
    assert.deepEqual(lines, [...lines].sort());
    assert.ok(lines.some((line) => line.includes('redis://:••••••@cache')));
}));

step('a volume on two nodes gets a warning, and a secret of a backup counts as used', () => show({}, {}, async (page) => {
    await visit(page, pages.kept);
    await page.getByText('old-data is on node-1 and node-2').waitFor();
    assert.doesNotMatch(await page.locator('main').innerText(), /prune --all/);
    await visit(page, '/secrets');
    await page.getByRole('link', { name: 'backups of data' }).waitFor();
    assert.equal(await page.getByRole('button', { name: 'Remove key' }).count(), 0);
}));

step('a role gets only the buttons that it may use', () => show({}, {}, async (page, address) => {
    const buttons = async (path) => {
        await page.goto(new URL(path, address).href);
        await page.locator('nav .badge').first().waitFor();
        await page.getByRole('heading', { level: 1 }).waitFor();
        return page.locator('main :is(.actions, .problems) button').allTextContents();
    };
    for (const [role, own] of [['viewer', false], ['deployer', true]]) {
        const json = { User: 'ci', Role: role, Stacks: own ? ['shop'] : [], Permissions: ['ReadStack', own ? 'Deploy' : 'ReadCluster'] };
        await page.route('**/own/session', (call) => call.fulfill({ json }));
        assert.equal((await buttons(pages.service)).includes('Roll back'), own);
        for (const path of ['/services/mail_smtp', pages.node, pages.volume])
            assert.deepEqual(await buttons(path), []);
    }
}));

step('a manager without a majority says so, and lists the managers', () => show({ hasLeader: false }, {}, async (page) => {
    await page.getByRole('heading', { name: 'Manager node-1 finds no leader' }).waitFor();
    await page.getByRole('row', { name: /10\.0\.0\.2:2377 Unreachable/ }).waitFor();
    await picture(page, `${folder}/no-majority.png`);
    page.faults = page.faults.filter((fault) => !fault.includes('503')); // the browser notes each refused call
}));

step('users\' text stays text', () => show({}, {}, async (page) => {
    for (const [path, text] of [[pages.logs, 'upstream <b>timed out</b>'], [pages.settings, '<b>text</b>'],
        [pages.routes, '<b>refused</b>']]) {
        await visit(page, path);
        await page.getByText(text).first().waitFor();
        assert.equal(await page.locator('main b', { hasText: /^(text|timed out|refused)$/ }).count(), 0);
    }
}));

step('routes show their requests and their problems, also on the page of their service', () => show({}, {}, async (page) => {
    for (const path of [pages.routes, pages.service]) {
        await visit(page, path);
        await page.getByRole('row', { name: /shop\.example\/api.*2 tasks.*12,345.*17.*< 2\.5 ms.*< 25 ms/ }).waitFor();
        await page.getByText('www.shop.example has no certificate').waitFor();
    }
}));

step('a manager that goes away is told in a sentence, and the page reconnects by itself', () => show({}, {}, async (page, _, manager) => {
    await page.getByRole('table', { name: 'Nodes' }).getByRole('link', { name: 'node-1', exact: true }).waitFor();
    manager.end();
    await page.getByText('reconnects automatically').waitFor();
    await page.getByRole('heading', { name: 'No connection to the cluster' }).waitFor();
    await page.getByRole('table', { name: 'Nodes' }).getByRole('link', { name: 'node-1', exact: true }).waitFor();
    const next = await play(socket, { tasks: 16, nodes: 3 });
    try {
        await page.getByText('16 tasks of 8 services running on 3 nodes').waitFor();
        assert.equal(await page.getByText('reconnects automatically').count(), 0);
        page.faults = []; // the browser notes each refused call
    } finally {
        next.end();
    }
}));

const figures = [];
for (const [tasks, nodes, changes] of [[10, 3, 2], [300, 5, 30], [10_000, 50, 200]]) {
    step(`${tasks} tasks`, () => show({ tasks, nodes, changes }, {}, async (page) => {
        const devtools = await page.context().newCDPSession(page);
        await devtools.send('Performance.enable', { timeDomain: 'threadTicks' });
        const busy = async () =>
            (await devtools.send('Performance.getMetrics')).metrics.find((one) => one.name === 'TaskDuration').value * 1000;
        await page.addInitScript(() => new MutationObserver((_, watch) => {
            if (!document.querySelector('.tile')) return;
            watch.disconnect();
            requestAnimationFrame(() => requestAnimationFrame(() => globalThis.first = performance.now()));
        }).observe(document, { childList: true, subtree: true }));
        const before = await busy();
        await page.reload();
        const first = await page.waitForFunction(() => globalThis.first, null, { polling: 10 });
        const opened = await busy();
        const frames = await page.evaluate(frameTimes);
        const moved = await busy();
        const heap = await page.evaluate(() => performance.memory.usedJSHeapSize / 1e6);
        const at = (share) => frames[Math.floor(frames.length * share)].toFixed(0);
        figures.push(`${tasks} tasks: first picture after ${Math.round(await first.jsonValue())} ms (${Math.round(opened - before)} ms of a processor); with ${changes * 10} changes a second, a frame takes ${at(0.5)} ms, ${at(0.95)} at the 95th percentile, and the page uses ${((moved - opened) / 50).toFixed(0)} % of a processor and ${heap.toFixed(0)} MB\n`);
        fs.writeFileSync(`${folder}/figures.txt`, figures.join(''));
    }));
}

/** Runs in the page: the times between pictures during 5 seconds, in order. */
const frameTimes = () => new Promise((done) => {
    const all = [];
    let last = performance.now();
    const end = last + 5000;
    const next = (now) => {
        all.push(now - last);
        last = now;
        now < end ? requestAnimationFrame(next) : done(all.sort((a, b) => a - b));
    };
    requestAnimationFrame(next);
});

step('the browser ends', () => browser.close());
run();
