// A lab whose managers serve the dashboard, for a journey in the network of the lab's switch.
// LAB_ROOT and LAB_NAME name the lab, and LAB_SOCKET is that of host1, which stays up.
const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const { promisify } = require('node:util');
const { eventually } = require('../../../integration/Clients/Scripts/steps.js');
const { launch, open, picture } = require('./browser.js');

const { LAB_ROOT: root, LAB_NAME: labName, LAB_SOCKET: socket, ORCH: program, SHOTS: shots } = process.env;
const host = '192.168.200.11';
const folder = fs.mkdtempSync(`${root}/files-`);
const timeout = 60_000;
const pages = [];
let browser;

const execute = async (file, words) => (await promisify(execFile)(file, words, { cwd: folder })).stdout.trim();
const orch = (...words) => execute(program, ['-H', `unix://${socket}`, ...words]);
const button = (within, name) => within.getByRole('button', { name, exact: true });
const shoot = (page, name) => picture(page, `${shots}/pages-${name}.png`);
const visit = (page, path) => page.goto(`https://${host}${path}`);

/** Stores a secret or a config. */
async function store(noun, name, text, ...flags) {
    fs.writeFileSync(`${folder}/payload`, text);
    await orch(noun, 'create', ...flags, name, 'payload');
}

/** Deploys a stack file, as JSON. Its services are busybox, and sleep unless they have a command. */
function deploy(stack, { services, ...rest }, ...flags) {
    const idle = { image: 'busybox:latest', command: 'sleep 1d', stop_signal: 'KILL' };
    const whole = Object.fromEntries(Object.entries(services).map(([name, service]) => [name, { ...idle, ...service }]));
    fs.writeFileSync(`${folder}/stack.yml`, JSON.stringify({ services: whole, ...rest }));
    return orch('stack', 'deploy', ...flags, '-c', 'stack.yml', stack);
}

/** Creates a user, and returns the page of a browser in which that user has logged in. */
async function logIn(name, ...flags) {
    if (!browser) {
        browser = await launch('--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 192.168.200.*');
        await orch('swarm', 'update', '--dashboard', host);
    }
    const token = await orch('user', 'create', name, ...flags);
    const probe = ['-fsk', '--noproxy', '*', '--max-time', '5', `https://${host}/web/icon.svg`];
    await eventually('the dashboard responds', () => execute('curl', probe).catch(() => false), timeout);
    const page = await open(browser, `https://${host}/`, { ignoreHTTPSErrors: true });
    pages.push(page);
    page.setDefaultTimeout(timeout);
    await page.getByLabel('Your token').fill(token);
    await button(page, 'Log in').click();
    await page.getByText(`${name} · `).waitFor();
    return page;
}

/** Confirms the open dialog, which may ask for a name first. */
async function confirm(page, action, name) {
    const dialog = page.getByRole('dialog');
    if (name)
        await dialog.getByLabel(`Type ${name} to confirm`).fill(name);
    await button(dialog, action).click();
    await dialog.waitFor({ state: 'detached' }).catch(async () => assert.fail(await dialog.innerText()));
}

async function finish() {
    await browser.close();
    fs.rmSync(folder, { recursive: true, force: true });
    const isRefusedCall = fault => /status of [45]\d\d|WebSocket connection/.test(fault);
    assert.deepEqual(pages.flatMap(page => page.faults).filter(fault => !isRefusedCall(fault)), []);
}

module.exports = {
    folder, timeout, orch, button, shoot, visit, store, deploy, logIn, confirm, finish,
    lab: (verb, ...words) => execute(program, ['lab', verb, '--root', root, '--name', labName, ...words]),
    prints: (pattern, ...words) => eventually(`${words.join(' ')} prints ${pattern}`,
        async () => pattern.test(await orch(...words).catch(failure => failure.stderr)), timeout),

    /** The value of a row in a list of facts. */
    fact: (page, name) => page.locator('.facts > div').filter({ has: page.getByRole('term').getByText(name, { exact: true }) })
        .getByRole('definition'),
    problems: page => page.getByRole('list', { name: 'Problems' }).locator('> li'),
    listProblems: async () => (await orch('problems', '--format', 'json').catch(failure => failure.stdout))
        .split('\n').filter(Boolean).map(line => JSON.parse(line)),
};
