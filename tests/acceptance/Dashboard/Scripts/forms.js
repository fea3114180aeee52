// What the journeys through the deploy forms share. They run in the network of a lab's switch, and use the dashboard that its managers
// serve. LAB_ROOT and LAB_NAME name the lab, and LAB_SOCKET is that of host3.
const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const { promisify } = require('node:util');
const { eventually } = require('../../../integration/Clients/Scripts/steps.js');
const { launch, picture } = require('./browser.js');

const { LAB_ROOT: root, LAB_NAME: labName, LAB_SOCKET: socket, ORCH: program, SHOTS: shots } = process.env;
const origin = 'https://192.168.200.13';
const folder = fs.mkdtempSync(`${root}/files-`);
const axe = fs.readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
const timeout = Number(process.env.PAGE_TIMEOUT ?? 90_000);
const faults = [];
let browser, context, token;

const execute = async (file, ...words) => (await promisify(execFile)(file, words, { cwd: folder })).stdout.trim();
const orchWords = [program, '-H', `unix://${socket}`];
const orch = (...words) => execute(...orchWords, ...words);
const button = (within, name) => within.getByRole('button', { name, exact: true });

/** A further tab of the same browser. */
async function openTab(path) {
    const page = await context.newPage();
    page.setDefaultTimeout(timeout);
    page.on('pageerror', fault => faults.push(fault.stack));
    await page.goto(origin + path);
    return page;
}

async function logIn(page) {
    await page.locator('#password').fill(token);
    await page.locator('#password').press('Enter');
    await page.getByRole('navigation').or(page.locator('#problem:not(:empty)')).waitFor();
    assert.deepEqual(await page.locator('#problem').allInnerTexts(), []);
}

/** Returns the first tab, in which an admin has logged in. */
async function begin() {
    await orch('swarm', 'update', '--dashboard', new URL(origin).host);
    token = await orch('user', 'create', `ann-${process.pid}`, '--role', 'admin');
    await execute('curl', '-fsk', '--retry', '30', '--retry-delay', '1', '--retry-all-errors', `${origin}/oidc/provider`);
    browser = await launch('--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 192.168.200.*');
    context = await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 1360, height: 950 } });
    const page = await openTab('/');
    await logIn(page);
    return page;
}

async function end() {
    await browser.close();
    fs.rmSync(folder, { recursive: true, force: true });
    assert.deepEqual(faults, []);
}

/** Also checks the page's accessibility, and that no message names a flag. Only equivalent commands and logs have flags. */
async function shoot(page, name) {
    await picture(page, `${shots}/form-${name}.png`);
    await page.evaluate(axe);
    const { violations } = await page.evaluate('axe.run()');
    assert.deepEqual(violations.map(one => `${one.id}: ${one.nodes[0].html}`), []);
    assert.doesNotMatch((await page.locator('form .away, form .problem').allInnerTexts()).join('\n'), /\s--[a-z]/);
}

/** Clicks the button, and waits for the plan or the refusal. */
async function preview(page) {
    await Promise.all([page.waitForResponse(response => response.url().includes('/preview')), button(page, 'Preview changes').click()]);
    await button(page, 'Preview changes').waitFor();
}

async function confirm(page, name, action) {
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel(`Type ${name} to confirm`).fill(name);
    await button(dialog, action).click();
}

const envOf = async service =>
    JSON.parse(await orch('service', 'inspect', '--format', '{{json .Spec.TaskTemplate.ContainerSpec.Env}}', service));

module.exports = {
    begin, button, confirm, end, execute, folder, logIn, openTab, orch, orchWords, preview, shoot, timeout,
    visit: (page, path) => page.goto(origin + path),
    see: (page, text) => page.getByText(text).first().waitFor(),
    inHost: (host, ...words) => execute(program, 'lab', 'exec', '--root', root, '--name', labName, host, '--', ...words),
    storedOf: stack => orch('stack', 'env', 'ls', '--format', '{{.Name}}={{.Value}}', stack),
    envOf,
    awaitEnv: (service, variable) =>
        eventually(`${service} has ${variable}`, async () => (await envOf(service).catch(() => null))?.includes(variable), timeout),
};
