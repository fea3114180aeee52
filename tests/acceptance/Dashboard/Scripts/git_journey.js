// The form "From Git" with a private repository, which the managers read over ssh.
const assert = require('node:assert/strict');
const { spawn } = require('node:child_process');
const fs = require('node:fs');
const { step, run } = require('../../../integration/Clients/Scripts/steps.js');
const forms = require('./forms.js');

const { awaitEnv, button, confirm, envOf, execute, folder, orch, preview, see, shoot, storedOf, visit } = forms;
const repository = `ssh://root@192.168.200.1:2222${folder}/stacks`;
const file = (mode, { variable = 'DB_PASSWORD', mounts = '["data:/data", "./app.conf:/app.conf:ro"]' } = {}) => `services:
  web:
    image: busybox
    init: true
    restart: always
    command: sh -c "touch /data/order; exec sleep 1d"
    environment: {MODE: ${mode}, PASSWORD: "\${${variable}}"}
    volumes: ${mounts}
volumes: {data: }
`;
let page, server;

async function commit(text, path = 'news/compose.yml') {
    fs.writeFileSync(`${folder}/stacks/${path}`, text);
    await execute('sh', '-ec', 'cd stacks; git add .; git -c user.name=dev -c user.email=dev@a.test commit -qm change');
}

async function fill(fields) {
    for (const [label, value] of Object.entries(fields))
        await page.getByLabel(label, { exact: true }).fill(value);
}

async function editWatch() {
    await visit(page, '/stacks/news?show=git');
    await button(page, 'Edit').click();
}

const assertNothingStored = async () => assert.deepEqual([await storedOf('news'), await orch('config', 'ls', '-q')], ['', '']);

step('the managers get a key that the Git server does not know yet', async () => {
    for (const path of ['home/.ssh', 'stacks/news', 'stacks/broken'])
        fs.mkdirSync(`${folder}/${path}`, { recursive: true });
    fs.mkdirSync('/run/sshd', { recursive: true });
    for (const key of ['server', 'home/.ssh/id_ed25519'])
        await execute('ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', key);
    for (const host of ['host1', 'host2', 'host3']) // each host has an /etc of its own, and shares /root with the machine
        await forms.inHost(host, 'sed', '-i', `s|:/root:|:${folder}/home:|`, '/etc/passwd');
    const options = ['ListenAddress=192.168.200.1:2222', 'PidFile=none', `AuthorizedKeysFile=${folder}/admitted`, 'StrictModes=no'];
    const flags = ['-D', '-f', '/dev/null', '-h', `${folder}/server`, ...options.flatMap(one => ['-o', one])];
    server = spawn('/usr/sbin/sshd', flags, { stdio: 'ignore' });
    await execute('git', 'init', '-qb', 'main', 'stacks');
    fs.writeFileSync(`${folder}/stacks/news/app.conf`, 'one\n');
    await commit(file('one'));
    page = await forms.begin();
});
step('a repository that cannot be read is refused, and the form outlasts a reload', async () => {
    await visit(page, '/deploy?show=git');
    await fill({ Repository: repository, Branch: 'main', Folder: 'nwes', 'Stack name': 'news' });
    await page.reload();
    await preview(page);
    await see(page, 'Permission denied');
    await shoot(page, '09-refused');
    fs.copyFileSync(`${folder}/home/.ssh/id_ed25519.pub`, `${folder}/admitted`);
    await preview(page);
    await see(page, 'has no folder nwes');
    await assertNothingStored();
});
step('the form reads the branch, asks for its password, and stores nothing', async () => {
    await fill({ Folder: 'news' });
    await preview(page);
    await see(page, 'The deploy waits for a value');
    assert.equal(await button(page, 'Watch and deploy').count(), 0);
    await fill({ 'Value of DB_PASSWORD': 'first-password' });
    await preview(page);
    await see(page, /created\s+service news_web/);
    await shoot(page, '01-git');
    await assertNothingStored();
});
step('a plan is not deployed after its branch has moved', async () => {
    await commit(file('two'));
    await button(page, 'Watch and deploy').click();
    await see(page, 'the branch has a new commit');
    await assertNothingStored();
});
step('the watch comes with its variable, and deploys the commit', async () => {
    await preview(page);
    await button(page, 'Watch and deploy').click();
    await see(page, '1 of 1 task running');
    assert.deepEqual(await envOf('news_web'), ['MODE=two', 'PASSWORD=first-password']);
    await orch('service', 'restart', 'news_web'); // the manager has deleted its checkout
    assert.equal(await orch('exec', 'news_web', 'cat', '/app.conf'), 'one');
    await page.getByRole('tab', { name: 'File' }).click();
    await button(page, 'Show passwords and edit').or(page.getByText('The next commit overwrites')).first().click();
    await see(page, 'The next commit overwrites');
});
step('a commit with invalid YAML shows on the stack, in the list and on the overview', async () => {
    await commit('services: [');
    await visit(page, '/stacks/news');
    await see(page, 'Commit failed');
    await see(page, /newest commit of watch news has not arrived/i);
    await shoot(page, '07-stack');
    await visit(page, '/stacks');
    await see(page, 'Commit failed');
    await visit(page, '/');
    await see(page, /newest commit of watch news has not arrived/i);
});
step('a commit with a new password waits until the form has asked for it', async () => {
    await commit(file('three', { variable: 'NEW_PASSWORD' }));
    await visit(page, '/stacks/news?show=git');
    await see(page, /NEW_PASSWORD is not set/);
    assert.ok((await envOf('news_web')).includes('MODE=two'));
    await editWatch();
    await preview(page);
    await button(page, 'Generate NEW_PASSWORD').click();
    await preview(page);
    await shoot(page, '09-edit');
    await orch('service', 'update', '--detach', '--label-add', 'team=web', 'news_web');
    await button(page, 'Watch and deploy').click();
    await see(page, 'has changed since this plan was shown');
    assert.doesNotMatch(await storedOf('news'), /NEW_PASSWORD/);
    await preview(page);
    await button(page, 'Watch and deploy').click();
    await awaitEnv('news_web', 'MODE=three');
    assert.match(await storedOf('news'), /NEW_PASSWORD=[0-9a-f]{64}/);
    await page.getByRole('tab', { name: 'Git' }).click();
    await see(page, /^Deployed [0-9a-f]+$/);
});
step('a commit that gives up data is confirmed in the browser', async () => {
    await commit(file('four', { variable: 'NEW_PASSWORD', mounts: '[]' }));
    await see(page, /^Failed to deploy/);
    await editWatch();
    await preview(page);
    await button(page, 'Watch and deploy').click();
    await page.getByRole('dialog').getByText(/news_data/).waitFor();
    await shoot(page, '08-git');
    await confirm(page, 'news', 'Deploy');
    await awaitEnv('news_web', 'MODE=four');
});
step('a confirmed commit that crashes shows as failed', async () => {
    await commit(file('five', { variable: 'THIRD_PASSWORD', mounts: '[]' }).replace('touch /data/order;', 'exit 1;'));
    await editWatch();
    await preview(page);
    await button(page, 'Generate THIRD_PASSWORD').click();
    await preview(page);
    await button(page, 'Watch and deploy').click();
    await see(page, 'news is being deployed');
    await visit(page, '/stacks/news?show=git');
    await see(page, /^Failed to deploy/);
    await see(page, 'non-zero exit (1)');
    await shoot(page, '07-crash');
});
step('a stack whose first deploy has failed is listed, and its form shows the place', async () => {
    await commit('services:\n  web:\n    imgae: busybox\n', 'broken/compose.yml');
    await orch('stack', 'watch', `${repository}#main:broken`, 'broken');
    await visit(page, '/stacks');
    await page.getByRole('row', { name: /broken.*Not deployed/ }).waitFor();
    await shoot(page, '07-list');
    await page.getByRole('link', { name: 'broken', exact: true }).click();
    await button(page, 'Edit').click();
    await preview(page);
    await page.locator('form').getByText(/compose\.yml:3:5/).waitFor();
    await shoot(page, '07-first');
});
step('no page had a fault', async () => {
    server?.kill();
    await forms.end();
});
run();
