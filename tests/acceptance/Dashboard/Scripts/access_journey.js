// Who may connect to services, published ports and TCP routes, against a daemon that is a cluster of one host.
const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { dashboard, launch, open, picture } = require('./browser.js');

const socket = process.env.DOCKER_HOST.replace('unix://', '');
const file = `x-server: &server {image: busybox, command: [httpd, -f, -p, '5432'], stop_grace_period: 0s}
services:
  api: *server
  other: *server
  db:
    <<: *server
    ports:
      - {target: 5432, published: 15432, x-orch: {allow: [203.0.113.7, 10.8.0.0/16]}}
      - '15433:5432'
      - '0.0.0.0:15434:5432'
      - '[::]:15435:5432'
    x-orch: {allow: [api, 'pr-*']}
  broker:
    <<: *server
    x-orch:
      allow: []
      routes: [{host: mqtt.test, protocol: tcp, port: 5432, published: 8883, allow: [10.8.0.0/16]}]
`;
let browser, server, page;

async function look(path, text) {
    await page.goto(new URL(`/${path}`, server.address).href);
    await page.getByText(text).first().waitFor();
    if (process.env.SHOTS) await picture(page, `${process.env.SHOTS}/access-${path.replace(/\W+/g, '-')}.png`);
    return (await page.getByRole('main').innerText()).replace(/\s+/g, ' ');
}

step('the stack is deployed', async () => {
    execFileSync(process.env.ORCH, ['-H', `unix://${socket}`, 'stack', 'deploy', '-q', '-c', '-', 'shop'], { input: file });
    browser = await launch();
    server = await dashboard(socket);
    page = await open(browser, server.address);
    page.setDefaultTimeout(60_000);
});
step('a service names its clients, and those of each port', async () => {
    const text = await look('services/shop_db', 'Who may connect');
    assert.match(text, /Who may connect .*pr-\*.*shop_api/);
    assert.match(text, /15432.*10\.8\.0\.0\/16, 203\.0\.113\.7.*15433.*private addresses.*15434.*IPv4 clients.*15435.*IPv6 clients/);
});
step('the networks say who reaches whom', async () => {
    await look('networks', 'Open to');
    const db = page.getByRole('table', { name: /^Connectivity/ }).getByRole('row', { name: /^shop_db/ });
    await page.getByRole('combobox', { name: /^From/ }).selectOption({ label: 'shop_api' });
    await db.getByText('yes', { exact: true }).waitFor();
    await page.getByRole('combobox', { name: /^From/ }).selectOption({ label: 'shop_other' });
    await db.getByText('not allowed').waitFor();
});
step('a TCP route shows its port and its clients, and is no link', async () => {
    await look('routes', 'tls://mqtt.test:8883');
    assert.doesNotMatch(await look('services/shop_broker', 'Who may connect'), /Other services reach it/);
    assert.equal(await page.locator('a[href^="tls:"]').count(), 0);
    assert.match(await look('routes/mqtt.test?show=settings', 'TCP port 8883'), /Allowed clients 10\.8\.0\.0\/16/);
});
step('no page had a fault', async () => {
    assert.deepEqual(page.faults, []);
    await browser.close();
    server.end();
});
run();
