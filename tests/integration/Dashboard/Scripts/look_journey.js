// Every page of the dashboard in light and dark, wide and narrow: a picture of each, and the rules of axe on each. Then large clusters.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { step, run } = require('../../Clients/Scripts/steps.js');
const { dashboard, launch, open, picture } = require('./browser.js');
const { play } = require('./manager.js');

const pages = {
    cluster: '/',
    services: '/services',
    service: '/services/shop_api',
    updating: '/services/shop_db',
    task: `/tasks/t${'20'.padStart(24, '0')}`,
    failed: `/tasks/t${'3'.padStart(24, '0')}`,
    files: `/tasks/t${'20'.padStart(24, '0')}?show=files`,
    node: `/nodes/n${'1'.padStart(24, '0')}`,
    containers: '/containers',
    container: '/containers/db',
    routes: '/routes',
    stored: '/images',
    kept: '/volumes',
    missing: '/nowhere',
};
const failing = new Set(['cluster', 'services', 'node']);
const looks = { light: {}, dark: { colorScheme: 'dark' }, narrow: { viewport: { width: 390, height: 800 } }, 'narrow-dark': { colorScheme: 'dark', viewport: { width: 390, height: 800 } } };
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

for (const [look, options] of Object.entries(looks)) {
    step(`every page in ${look}`, () => show({}, options, async (page, address) => {
        const wrong = [];
        for (const [name, path] of Object.entries(pages)) {
            await page.goto(new URL(path, address).href);
            await page.getByRole('heading', { level: 1 }).waitFor().catch(async () => {
                throw new Error(`${name} shows only: ${await page.locator('body').innerText()}`);
            });
            if (failing.has(name)) await page.locator('li .tile.fails').first().waitFor(); // what fails comes from the server a moment later
            await page.waitForTimeout(400); // the first lines of a log, the first charts
            await picture(page, `${folder}/${name}-${look}.png`);
            const overflow = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
            if (overflow > 0) wrong.push(`${name} is ${overflow} pixels too wide`);
            await page.evaluate(`${axe}; 0`);
            const { violations } = await page.evaluate(() => axe.run());
            wrong.push(...violations.flatMap((rule) => rule.nodes.map((node) => `${name}: ${rule.id}: ${node.target} ${node.failureSummary.replaceAll('\n', ' ')}`)));
        }
        assert.deepEqual(wrong, []);
    }));
}

step('users\' text stays text', () => show({}, {}, async (page, address) => {
    await page.goto(new URL(pages.service, address).href);
    await page.getByText('upstream <b>timed out</b>').first().waitFor();
    await page.getByText('<b>text</b>').waitFor();
    assert.equal(await page.title(), 'shop_api · orch');
    assert.equal(await page.locator('main b', { hasText: /^(text|timed out)$/ }).count(), 0);
}));

step('routes show their requests and their problems as text, also on the page of their service', () => show({}, {}, async (page, address) => {
    for (const path of [pages.routes, pages.service]) {
        await page.goto(new URL(path, address).href);
        await page.getByRole('row', { name: /shop\.example\/api.*2 tasks.*12,345.*17.*< 2\.5 ms.*< 25 ms/ }).waitFor();
        await page.getByText('www.shop.example: the authority says: <b>refused</b>').waitFor();
    }
}));

step('the preview of a deploy names a changed option of a route', () => show({}, {}, async (page) => {
    const found = await page.evaluate(async (specs) => (await import('/web/lib/changes.js')).changes(...specs),
        ['staff', 'admins'].map((Secret) => ({ Orch: { Routes: [{ Host: 'shop.example', BasicAuth: { Secret } }] } })));
    assert.deepEqual(found, [{ field: 'routes.shop.example.BasicAuth.Secret', before: 'staff', after: 'admins' }]);
}));

step('a manager that goes away is told in a sentence, and the page goes on by itself', () => show({}, {}, async (page, _, manager) => {
    await page.getByRole('link', { name: 'node-1', exact: true }).waitFor();
    manager.end();
    await page.getByText('goes on by itself').waitFor();
    await page.getByRole('link', { name: 'node-1', exact: true }).waitFor();
    const next = await play(socket, { tasks: 16, nodes: 3 });
    try {
        await page.getByText('16 tasks of 8 services run on 3 nodes').waitFor();
        assert.equal(await page.getByText('goes on by itself').count(), 0);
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
        const busy = async () => (await devtools.send('Performance.getMetrics')).metrics.find((one) => one.name === 'TaskDuration').value * 1000;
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
