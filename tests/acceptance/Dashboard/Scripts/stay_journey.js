// Pages that stay open while the cluster changes: what they keep in memory must not grow. ORCH_PAGE_MINUTES tells how long they stay.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const path = require('node:path');
const { step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { dashboard, launch } = require('./browser.js');
const { play } = require('./manager.js');

const minutes = Number(process.env.ORCH_PAGE_MINUTES ?? 0.3);
const socket = path.join(process.env.DOCKER_HOST.replace('unix://', ''), '..', 'stayed.sock');
const pages = { overview: '/', 'service with its log': '/services/shop_api?show=logs' };

/** However short the stay, the pages see as many new tasks as in an hour with ten a second. The manager changes ten times a second. */
const newTasks = Math.max(36_000, minutes * 600);
const cluster = { tasks: 300, nodes: 5, changes: 2, replaced: Math.ceil(newTasks / (minutes * 600)) };

/** Megabytes that caches may add. A page that kept every task would have more than twice as many. */
const growth = 4;

step(`pages stay open for ${minutes} minutes`, async () => {
    const browser = await launch();
    const manager = await play(socket, cluster);
    const server = await dashboard(socket);
    const person = await browser.newContext({ viewport: { width: 1360, height: 850 } });
    const watched = [];
    let address = server.address;
    for (const [name, place] of Object.entries(pages)) {
        const page = await person.newPage();
        await page.goto(address);
        address = new URL(place, server.address).href; // the key has been used
        if (page.url() !== address) await page.goto(address);
        await page.getByRole('heading', { level: 1 }).waitFor();
        watched.push({ name, devtools: await person.newCDPSession(page), memory: [] });
    }
    const pause = (milliseconds) => new Promise((done) => setTimeout(done, milliseconds));
    await pause(3000); // for the first lines of the log
    const first = manager.cluster.replaced;
    for (let at = 0; at <= 6; at++) {
        while (manager.cluster.replaced < first + at * newTasks / 6) await pause(100);
        for (const page of watched) page.memory.push(await weigh(page.devtools));
        fs.writeFileSync(`${process.env.SHOTS}/memory.txt`, watched.map(({ name, memory }) =>
            `${name}, ${minutes} minutes: ${memory.map(({ heap, nodes }) => `${heap.toFixed(1)} MB and ${nodes} nodes`).join(', ')}\n`)
                .join(''));
    }
    await browser.close();
    server.end();
    manager.end();
    for (const { name, memory } of watched)
        assert.ok(memory.at(-1).heap < memory[0].heap + growth, `${name} grew from ${memory[0].heap} to ${memory.at(-1).heap} MB`);
});

/** What the page holds after the garbage is gone, by the browser's own figures. */
async function weigh(devtools) {
    await devtools.send('HeapProfiler.collectGarbage');
    const { usedSize } = await devtools.send('Runtime.getHeapUsage');
    const { nodes } = await devtools.send('Memory.getDOMCounters');
    return { heap: usedSize / 1e6, nodes };
}

run();
