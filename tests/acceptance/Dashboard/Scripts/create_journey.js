// From an empty cluster to the README's WordPress without a terminal: pasted, and from Git. Then a stop, the kept file, and users.
// It runs on the switch of a lab, so that the browser reaches the routes. LAB_SOCKET is that of the lab's manager.
const assert = require('node:assert/strict');
const { execFile, spawn } = require('node:child_process');
const fs = require('node:fs');
const { promisify } = require('node:util');
const { eventually, step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { dashboard, launch, navigate, open, picture } = require('./browser.js');

const { LAB_ROOT: root, ORCH: program, LAB_SOCKET: socket, SHOTS: shots } = process.env;
const [switchAddress, nodeAddress] = ['192.168.200.1', '192.168.200.11'];
const folder = fs.mkdtempSync(`${root}/files-`);
const axe = fs.readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
const readme = fs.readFileSync(`${__dirname}/../../../../README.md`, 'utf8');
const wordpress = /```yaml\n(# compose\.yml\n.*?)```/s.exec(readme)[1];
const comment = '# <img src=x onerror=document.title=1> & "quotes"\n';
const timeout = 180_000;
let browser, server, gitServer, page, dialog, text;

const execute = async (file, ...words) => (await promisify(execFile)(file, words, { cwd: folder })).stdout.trim();
const orch = (...words) => execute(program, '-H', `unix://${socket}`, ...words);
const visit = path => page.goto(new URL(path, server.address).href);
const button = (name, within = page) => within.getByRole('button', { name, exact: true });
const see = what => page.getByText(what).first().waitFor();

/** Also checks the page's accessibility. */
async function shoot(name) {
    await picture(page, `${shots}/create-${name}.png`);
    await page.evaluate(axe);
    const { violations } = await page.evaluate('axe.run()');
    assert.deepEqual(violations.map(one => `${one.id}: ${one.nodes[0].html}`), []);
}

async function confirm(action) {
    await button(action, dialog).click();
    await button(action, dialog).or(button('Working…', dialog)).waitFor({ state: 'detached' });
}

async function openEditor() {
    const reveal = button('Show passwords and edit');
    await text.or(reveal).waitFor();
    if (await reveal.isVisible())
        await reveal.click();
}

/** WordPress shows its installer only if it has logged in to its database. */
async function openSite(host, name) {
    const site = await (await browser.newContext({ ignoreHTTPSErrors: true })).newPage();
    await eventually(`${host} shows WordPress`, async () => {
        await site.waitForTimeout(1000);
        return (await site.goto(`https://${host}/`).catch(() => null))?.ok() && /WordPress . Installation/.test(await site.title());
    }, timeout);
    await site.screenshot({ path: `${shots}/create-${name}.png` });
    await site.close();
}

step('a pasted file asks for its unset variable, and the deploy waits while it has no value', async () => {
    browser = await launch(`--host-resolver-rules=MAP *.test ${nodeAddress}`, '--no-proxy-server');
    server = await dashboard(socket);
    page = await open(browser, server.address);
    page.setDefaultTimeout(timeout);
    [dialog, text] = [page.getByRole('dialog'), page.getByRole('textbox', { name: 'Stack file', exact: true })];
    await page.getByRole('link', { name: 'Deploy a stack' }).click();
    await page.getByLabel('Stack name').fill('blog');
    await text.fill(wordpress);
    await page.getByLabel('Value of DB_PASSWORD').waitFor();
    await button('Preview changes').click();
    await see('The deploy waits for a value');
    await shoot('unset');
});
step('the password is generated, and the host name becomes a route in the file', async () => {
    await button('Generate DB_PASSWORD').click();
    await see('orch stack env set --generate blog DB_PASSWORD');
    await page.getByLabel('Add a host name').fill('blog.test');
    assert.equal(await page.getByLabel('For the service').inputValue(), 'wordpress');
    await shoot('form');
    await button('Preview changes').click();
    await see('Folder ./db is stored in the volume blog_db');
    assert.equal(await page.getByText('variable is not set').count(), 0);
    await shoot('preview');
});
step('the deploy serves WordPress', async () => {
    await button('Deploy').click();
    await see('2 of 2 tasks running');
    assert.match(await orch('stack', 'env', 'ls', '--format', '{{.Value}}', 'blog'), /^[0-9a-f]{64}$/);
    await page.getByRole('link', { name: 'blog.test' }).first().waitFor();
    await shoot('stack');
    await openSite('blog.test', 'wordpress');
});
step('the editor has the pasted text with its route, and keeps a new comment', async () => {
    await page.getByRole('tab', { name: 'File' }).click();
    await openEditor();
    const kept = await text.inputValue();
    assert.equal(kept, `${wordpress}---\nservices:\n  wordpress:\n    x-orch:\n      routes: [blog.test]\n`);
    await text.fill(comment + kept);
    await button('Preview changes').click();
    await see('A deploy only stores the new text');
    await button('Deploy').click();
    await see('blog is being deployed');
    await visit('/stacks/blog?show=file');
    await openEditor();
    assert.equal(await text.inputValue(), comment + kept);
    await shoot('kept');
});
step('after a change by another client the editor shows a generated file, and offers the pasted one', async () => {
    await orch('service', 'update', '--detach', '--label-add', 'team=web', 'blog_wordpress');
    await see('This file is generated from the running stack');
    await shoot('generated');
    await button('Open that file').click();
    await see('The stack has changed since this file was pasted');
});
step('the stack is stopped, and started with its data', async () => {
    await page.getByRole('tab', { name: 'Services' }).click();
    await button('Stop').click();
    await dialog.getByText('orch stack stop blog').waitFor();
    await confirm('Stop');
    await see('0 of 0 tasks running');
    await shoot('stopped');
    await button('Start').click();
    await openSite('blog.test', 'started');
});
step('a folder in Git is watched, and its missing variable is entered', async () => {
    fs.mkdirSync(`${folder}/stacks/news`, { recursive: true });
    fs.writeFileSync(`${folder}/stacks/news/compose.yml`, wordpress.replaceAll('${DB_PASSWORD}', '${DB_PASSWORD:?}'));
    fs.writeFileSync(`${folder}/stacks/news/compose.orch.yml`, 'services: {wordpress: {ports: !reset [], x-orch: {routes: ["${SITE}"]}}}');
    await execute('sh', '-ec', 'cd stacks; git init -qb main; git add .; git -c user.name=dev -c user.email=dev@a.test commit -qm one');
    gitServer = spawn('git', ['daemon', '--export-all', `--base-path=${folder}`, `--listen=${switchAddress}`], { stdio: 'ignore' });
    await visit('/deploy');
    await page.getByRole('tab', { name: 'From Git' }).click();
    const fields = { Repository: `git://${switchAddress}/stacks`, Branch: 'main', Folder: 'news', 'Stack name': 'news' };
    for (const [label, value] of Object.entries(fields))
        await page.getByLabel(label, { exact: true }).fill(value);
    await button('Add a variable').click();
    await page.getByLabel('Name of the variable').fill('SITE');
    await page.getByLabel('Value of SITE').fill('news.test');
    await button('Preview changes').click();
    await button('Generate DB_PASSWORD').click();
    await shoot('git-missing');
    await button('Preview changes').click();
    await see(`orch stack watch 'git://${switchAddress}/stacks#main:news' news`);
    await shoot('git');
    await button('Watch and deploy').click();
    await page.getByRole('tab', { name: 'Git', exact: true }).click();
    await see(/^Deployed [0-9a-f]+$/);
    await shoot('git-deployed');
    await openSite('news.test', 'git-wordpress');
});
step('an admin creates a user, changes it, replaces its token and removes it', async () => {
    const whoami = async token => (await promisify(execFile)(program, ['user', 'whoami', '--format', '{{.Role}} {{.Stacks}}'],
        { env: { ORCH_TOKEN: token } }).catch(() => ({ stdout: 'refused' }))).stdout.trim();
    const takeToken = async () => {
        const token = await page.locator('dialog.token code').innerText();
        await button('Done').click();
        return token;
    };
    await navigate(page, 'Users');
    await button('New user').click();
    await dialog.getByLabel('Name', { exact: true }).fill('ci');
    await dialog.getByRole('combobox', { name: 'Role' }).selectOption('deployer');
    await dialog.getByLabel('Stacks', { exact: true }).fill('blog');
    await dialog.getByRole('combobox', { name: 'Expires' }).selectOption('90d');
    await dialog.getByText('orch user create --role deployer --stack blog --expires 90d ci').waitFor();
    await shoot('new-user');
    await confirm('Create');
    await shoot('token');
    const first = await takeToken();
    await orch('user', 'update', 'ci', '--quota', 'memory=1g,cpus=0.5');
    await see('cpus 0 of 0.5');
    await button('Change: ci').click();
    await dialog.getByLabel('Stacks', { exact: true }).fill('news');
    await dialog.getByText('orch user update --role deployer --stack-add news --stack-rm blog ci').waitFor();
    await confirm('Change');
    assert.equal(await whoami(first), 'deployer news');
    assert.match(await orch('user', 'ls'), /memory 0B\/1GiB/);
    await shoot('users');
    await button('New token: ci').click();
    await confirm('Replace');
    const second = await takeToken();
    assert.deepEqual([await whoami(first), await whoami(second)], ['refused', 'deployer news']);
    await button('Remove: ci').click();
    await dialog.getByLabel('Type ci to confirm').fill('ci');
    await confirm('Remove');
    await see('There are no users yet');
});
step('no page had a fault', async () => {
    gitServer?.kill();
    server.end();
    await browser.close();
    fs.rmSync(folder, { recursive: true, force: true });
    assert.deepEqual(page.faults, []);
});
run();
