// Single sign-on against a real provider, through the dashboard that three managers serve. It runs in the network of a lab's switch.
// LAB_ROOT and LAB_NAME name the lab, and LAB_SOCKET is that of host3, which stays up. The transcript is oidc.txt beside the pictures.
const assert = require('node:assert/strict');
const { execFile, execFileSync } = require('node:child_process');
const fs = require('node:fs');
const { eventually, step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { launch, navigate, picture } = require('./browser.js');
const { logIn, provide } = require('./provider.js');

const { LAB_ROOT: root, LAB_NAME: labName, LAB_SOCKET: socket, ORCH: program, SHOTS: shots } = process.env;
const [switchAddress, host] = ['192.168.200.1', '192.168.200.13'];
const folder = fs.mkdtempSync(`${root}/files-`);
const axe = fs.readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
const timeout = 90_000;
const pages = {};
let browser, provider, ciToken;

/** Starts a program of a person, who has a home of its own. `text` is the output so far. */
function start(person, file, words, variables = {}) {
    const env = { PATH: process.env.PATH, DOTNET_ROOT: process.env.DOTNET_ROOT, HOME: `${folder}/${person}`, ...variables };
    const command = { text: '' };
    command.ended = new Promise(resolve => {
        const child = execFile(file, words, { cwd: folder, env, timeout }, failure => {
            fs.appendFileSync(`${shots}/oidc.txt`, `${person}$ ${file.split('/').pop()} ${words.join(' ')}\n${command.text}`);
            resolve({ code: failure?.code ?? 0, text: command.text });
        });
        for (const stream of [child.stdout, child.stderr])
            stream.on('data', piece => command.text += piece);
    });
    return command;
}

async function expect(command, code, pattern) {
    const result = await command.ended;
    assert.match(result.text, pattern);
    assert.equal(result.code, code, result.text);
    return result.text;
}

const orch = (person, line, variables) => start(person, program, line.split(' '), variables);
const admin = (line, pattern = /(?:)/) => expect(orch('admin', `-H unix://${socket} ${line}`), 0, pattern);
const lab = (line, variables) => expect(orch('admin', `lab ${line} --root ${root} --name ${labName}`, variables), 0, /(?:)/);
const loginButton = page => page.getByRole('button', { name: `Log in with ${switchAddress}` });

function awaitDashboard() {
    const patience = ['--retry', '30', '--retry-delay', '1', '--retry-all-errors'];
    return expect(start('admin', 'curl', ['-fs', ...patience, '--cacert', 'ca.pem', `https://${host}/oidc/provider`]), 0, /192/);
}

/** A browser without cookies. */
async function visit(address) {
    const page = await (await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 1200, height: 700 } })).newPage();
    page.setDefaultTimeout(timeout);
    await page.goto(address);
    return page;
}

async function enter(name, path = '/') {
    const page = await visit(`https://${host}${path}`);
    await loginButton(page).click();
    await logIn(page, name);
    return page;
}

async function userOf(page) {
    await page.getByRole('navigation').waitFor();
    return page.evaluate(async () => (await (await fetch('/own/session')).json()).User);
}

/** Logs a person in from a terminal whose browser only notes the address. `meanwhile` runs before the provider is asked. */
async function logInByBrowser(name, flags = '', meanwhile = async () => {}) {
    const command = orch(name, `--tlscacert ca.pem user login ${host}${flags}`, { BROWSER: 'true' });
    const page = await visit(await eventually('an address', () => /https:\S+\/auth\?\S+/.exec(command.text)?.[0], timeout));
    await meanwhile();
    await logIn(page, name);
    await page.getByText('You can close this tab').waitFor();
    return command;
}

step('the admin names the provider, a person and two groups', async () => {
    fs.writeFileSync(`${shots}/oidc.txt`, '');
    browser = await launch('--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE 192.168.200.*');
    provider = await provide({ address: switchAddress, folder, secret: 'a+secret/=', redirectUri: `https://${host}/oidc/callback` });
    fs.writeFileSync(`${folder}/secret`, 'a+secret/=\n');
    await admin('secret create sso secret');
    const settings = `swarm update --oidc-issuer ${provider.issuer} --oidc-client orch --oidc-secret sso`;
    await expect(orch('admin', `-H unix://${socket} ${settings} --dashboard ${host}`), 1, /--oidc-ca/);
    await expect(orch('admin', `-H unix://${socket} ${settings} --oidc-ca provider.pem`), 1, /--dashboard/);
    await admin(`${settings} --oidc-ca provider.pem --dashboard ${host}`, /oidc\/callback/);
    assert.doesNotMatch(await admin('user create ann --role admin --oidc ann@shop.example'), /orchuser-/);
    await admin('user create dev --role deployer --stack shop --oidc-group developers');
    await admin('user create support --role viewer --oidc-group support');
    ciToken = (await admin('user create ci --role viewer')).trim();
    fs.writeFileSync(`${folder}/ca.pem`, await admin('route ca'));
    await awaitDashboard();
});

step('a person logs in by address, and gets the page that was asked for', async () => {
    const door = await visit(`https://${host}/`);
    await loginButton(door).waitFor();
    await picture(door, `${shots}/oidc-login.png`);
    await door.evaluate(axe);
    assert.deepEqual((await door.evaluate('axe.run()')).violations.map(one => one.id), []);
    pages.ann = await enter('ann', '/nodes');
    assert.deepEqual([await userOf(pages.ann), pages.ann.url()], ['ann', `https://${host}/nodes`]);
});

step('an admin adds a person in the browser, and sees no token', async () => {
    await navigate(pages.ann, 'Users');
    await pages.ann.getByText('group developers').waitFor();
    await pages.ann.getByRole('button', { name: 'New user' }).click();
    await pages.ann.getByLabel('Name', { exact: true }).fill('lee');
    await pages.ann.getByLabel('a person’s address').fill('lee@shop.example');
    await picture(pages.ann, `${shots}/oidc-users.png`);
    await pages.ann.getByRole('button', { name: 'Create', exact: true }).click();
    await pages.ann.getByRole('dialog').waitFor({ state: 'detached' });
    await admin('user ls', /lee .* lee@shop.example/);
});

step('a member logs in by its group, and a member of two chooses', async () => {
    pages.bob = await enter('bob');
    assert.equal(await userOf(pages.bob), 'dev');
    pages.kim = await enter('kim');
    await pages.kim.getByRole('button', { name: 'Continue as support' }).click();
    assert.equal(await userOf(pages.kim), 'support');
});

step('an unverified address is refused, and so is a code that this tab has not asked for', async () => {
    const page = await enter('unverified');
    await page.getByRole('alert').getByText('has not verified').waitFor();
    await picture(page, `${shots}/oidc-refused.png`);
    await page.goto(`https://${host}/oidc/callback?code=x&state=y`);
    await page.getByRole('alert').getByText('not begun in this tab').waitFor();
});

step('a terminal with a browser gets a context for orch and docker', async () => {
    await expect(orch('bob', `user login ${host}`), 1, /--tlscacert/);
    await expect(await logInByBrowser('bob'), 0, /bob@shop.example is logged in as dev/);
    await expect(orch('bob', 'secret create --label com.docker.stack.namespace=shop shop_key secret'), 0, /\w+/);
    await expect(start('bob', 'docker', ['--context', host, 'secret', 'ls']), 0, /^(?![^]*sso)[^]*shop_key/);
    await expect(await logInByBrowser('kim'), 1, /--user dev or --user support/);
    await expect(await logInByBrowser('kim', ' --user support'), 0, /as support/);
});

step('a terminal without a browser has a code confirmed', async () => {
    await expect(start('ann', 'curl', ['-fsO', '--cacert', 'ca.pem', `https://${host}/orch-ca.crt`]), 0, /^$/);
    const command = orch('ann', `--tlscacert orch-ca.crt user login ${host}`);
    const page = await visit(await eventually('an address', () => /https:\S+\/device\S+/.exec(command.text)?.[0], timeout));
    await page.getByRole('button', { name: 'Continue' }).click();
    await logIn(page, 'ann');
    await expect(command, 0, /logged in as ann \(admin\)/);
    await expect(orch('ann', 'node ls'), 0, /host3/);
});

step('the audit log names each person', async () => {
    await admin('events --audit --filter user=ann@shop.example', /user create .*address=192.168.200.1, by=user:ann, .*name=lee/);
    await admin('events --audit --filter type=api', /by=oidc:ann@shop.example#unverified/);
    await admin('events --audit --filter user=bob@shop.example', /user login .*address=192.168.200.1, by=user:dev\/bob[^]*secret create/);
});

step('a logout ends only that session', async () => {
    await pages.bob.getByRole('button', { name: 'Log out' }).click();
    await loginButton(pages.bob).waitFor();
    await expect(orch('bob', 'user whoami'), 0, /dev/);
});

step('a new key of the provider counts at once', async () => {
    provider.rotate();
    pages.bob = await enter('bob');
    assert.equal(await userOf(pages.bob), 'dev');
});

step('a wrong client secret and a new address of the dashboard are explained', async () => {
    fs.writeFileSync(`${folder}/former`, 'a former secret');
    await admin('secret update sso former');
    await expect(orch('new', `--tlscacert ca.pem user login ${host}`), 1, /"orch secret update sso FILE"/);
    await admin('secret update sso secret');
    await admin('swarm update --proxy-https-port 8443', /:8443\/oidc\/callback/);
    await admin('swarm update --proxy-https-port 443');
    await awaitDashboard();
});

step('a provider that hangs stops only new logins', async () => {
    provider.hangs = true;
    const page = await visit(`https://${host}/`);
    await loginButton(page).click();
    await Promise.all([
        expect(orch('new', `--tlscacert ca.pem user login ${host}`), 1, /has not responded within 10 s/),
        page.getByRole('alert').getByText('has not responded').waitFor(),
        expect(orch('ci', 'node ls', { ORCH_TOKEN: ciToken }), 0, /host3/), expect(orch('ann', 'node ls'), 0, /host3/), admin('node ls'),
    ]).finally(() => provider.hangs = false);
});

step('sessions, and a login that has begun, outlast the leader', async () => {
    await admin('node ls', /host1 .*Leader/);
    const command = await logInByBrowser('bob', '', async () => {
        await lab('stop host1');
        await eventually('a new leader', async () =>
            /host[23] .*Leader/.test((await orch('admin', `-H unix://${socket} node ls`).ended).text), timeout);
    });
    await expect(command, 0, /logged in as dev/);
    for (const person of ['ann', 'kim'])
        await expect(orch(person, 'user whoami'), 0, /in 12 hours/);
    await pages.ann.reload();
    assert.equal(await userOf(pages.ann), 'ann');
    await lab('start host1');
});

step('a removed user is out at once', async () => {
    const stream = orch('bob', 'events');
    await expect(orch('bob', 'user whoami'), 0, /dev/);
    await admin('user rm dev');
    await expect(orch('bob', 'user whoami'), 1, /orch user login/);
    await expect(start('bob', 'docker', ['--context', host, 'secret', 'ls']), 1, /not that of a user/);
    assert.equal((await stream.ended).code, 1);
    await loginButton(pages.bob).waitFor();
    await expect(await logInByBrowser('bob'), 1, /has no user/);
});

step('after 12 hours a session has expired, and a token has not', async () => {
    const library = execFileSync('dpkg', ['-L', 'libfaketime'], { encoding: 'utf8' }).match(/\S+libfaketimeMT.so.1/)[0];
    await lab('restart host1 host2 host3', {
        LD_PRELOAD: library, FAKETIME: '+12h', FAKETIME_DONT_FAKE_MONOTONIC: '1', FAKETIME_FORCE_MONOTONIC_FIX: '0', NO_FAKE_STAT: '1',
    });
    await eventually('the token', async () => (await orch('ci', 'node ls', { ORCH_TOKEN: ciToken }).ended).code === 0, timeout);
    await expect(orch('ann', 'node ls'), 1, /login expired .* "orch user login 192.168.200.13"/);
    await eventually('the login page', async () => (await pages.ann.reload()).status() === 401, timeout);
    await pages.ann.context().clearCookies();
    await loginButton(pages.ann).click();
    await logIn(pages.ann, 'ann');
    await pages.ann.getByRole('alert').getByText('check the clocks').waitFor();
    await browser.close();
});

run();
