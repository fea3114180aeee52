// A volume's page through moves, backups and restores, in the dashboard that three managers serve.
// S3_REPOSITORY, S3_KEYS, SFTP_REPOSITORY and SFTP_KEYS name the lab's backup servers, and S3_PID is the process of the first.
const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const { eventually, step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { button, confirm, deploy, fact, finish, listProblems, logIn, orch, prints, problems, shoot, store, timeout, visit } =
    require('./served.js');

const { S3_REPOSITORY, S3_KEYS, S3_PID, SFTP_REPOSITORY, SFTP_KEYS } = process.env;
const sftpFolder = new URL(SFTP_REPOSITORY).pathname;
const stallTimeout = 120_000;
let admin, deployer;

const primaryOf = async volume => (await orch('volume', 'ls', '--owned', '--format', '{{.Name}} {{.Node}}'))
    .split('\n').map(line => line.split(' ')).find(([name]) => name === volume)[1];
const write = (service, script) => orch('exec', service, 'sh', '-c', script);
const snapshots = page => page.getByRole('table', { name: 'Snapshots' }).locator('tbody tr');
const disks = page => page.getByRole('table', { name: 'Volumes on disks' }).locator('tbody tr');
const actions = page => page.locator('.head .actions button').allTextContents();

const stackWith = (to, env, more) => ({
    services: { app: { volumes: ['data:/data'] } },
    volumes: { data: { 'x-orch': { backup: { to, env, password: 'backup_password' } } } },
    secrets: { [env]: { external: true }, backup_password: { external: true } }, ...more,
});

async function restore(page, volume, row) {
    await row.getByRole('button', { name: /^Restore/ }).click();
    await confirm(page, 'Restore', volume);
}

/** Makes the SFTP server hang at each file with data, as on a disk that hangs. Returns a function that ends that. */
function blockPacks() {
    const packs = fs.readdirSync(`${sftpFolder}/data`, { recursive: true }).filter(name => name.includes('/'))
        .map(name => `${sftpFolder}/data/${name}`);
    const contents = packs.map(pack => fs.readFileSync(pack));
    packs.forEach(pack => fs.rmSync(pack));
    execFileSync('mkfifo', packs);
    return () => packs.forEach((pack, i) => {
        fs.closeSync(fs.openSync(pack, 'r+')); // a reader waits for a writer
        fs.rmSync(pack);
        fs.writeFileSync(pack, contents[i]);
    });
}

step('an admin and a deployer log in', async () => {
    await store('secret', 'backup_password', 'a long password for the backups');
    await store('secret', 's3_keys', S3_KEYS);
    await store('secret', 'sftp_keys', SFTP_KEYS);
    await deploy('shop', stackWith(S3_REPOSITORY, 's3_keys'));
    await deploy('blog', stackWith(SFTP_REPOSITORY, 'sftp_keys', { 'x-orch': { protected: true } }));
    admin = await logIn('ann', '--role', 'admin');
    deployer = await logIn('dev', '--role', 'deployer', '--stack', 'blog', '--grant', 'view:shop');
});
step('the backup of an empty volume is listed as the command lists it', async () => {
    await visit(admin, '/volumes/shop_data');
    await fact(admin, 'Last backup').getByText('never').waitFor();
    await button(admin, 'Back up now').click();
    await snapshots(admin).filter({ hasText: 'empty' }).waitFor();
    await fact(admin, 'Last backup').locator('time').waitFor();
    const id = await snapshots(admin).locator('code').innerText();
    assert.match(await orch('volume', 'snapshots', 'shop_data'), new RegExp(`^${id} .* empty `, 'm'));
    await shoot(admin, '16-empty-backup');
});
step('a move offers no drained node', async () => {
    const primaries = [await primaryOf('shop_data'), await primaryOf('blog_data')];
    const idle = ['host3', 'host2', 'host1'].find(node => !primaries.includes(node));
    await orch('node', 'update', '--availability', 'drain', idle);
    try {
        await visit(admin, '/volumes/shop_data');
        await button(admin, 'Move').click();
        const offered = await admin.getByRole('dialog').getByRole('option').allTextContents();
        assert.deepEqual(offered.map(text => text.split(' ')[0]).sort(), ['host1', 'host2', 'host3'].filter(node => node !== idle));
        await shoot(admin, 'move-without-drained');
        await button(admin, 'Cancel').click();
    } finally {
        await orch('node', 'update', '--availability', 'active', idle);
    }
});
step('the page follows moves to and from the node that serves it, and never warns of separate volumes', async () => {
    await write('shop_app', 'head -c 3000000 /dev/urandom >/data/file; echo first >/data/row');
    await visit(admin, '/volumes/shop_data');
    await admin.evaluate(() => new MutationObserver(() => globalThis.hasWarned ||= /separate volumes/.test(document.body.textContent))
        .observe(document.body, { subtree: true, childList: true, characterData: true }));
    const start = await primaryOf('shop_data');
    for (const node of start === 'host1' ? ['host2', 'host1', 'host3'] : ['host1', 'host3']) {
        await button(admin, 'Move').click();
        await admin.getByRole('dialog').getByRole('combobox').selectOption({ label: node });
        await confirm(admin, 'Move');
        await eventually(`the page shows the data on ${node}`, async () => {
            const own = await disks(admin).filter({ has: admin.getByRole('link', { name: 'shop_data', exact: true }) }).allInnerTexts();
            return own.length === 1 && own[0].includes(node) && await fact(admin, 'Node').innerText() === node;
        }, timeout);
        await prints(/^first$/, 'exec', 'shop_app', 'cat', '/data/row');
    }
    assert.ok(!await admin.evaluate(() => globalThis.hasWarned));
    await shoot(admin, '12-moved');
});
step('the page follows the size on another node through a restore from S3, and says that it has ended', async () => {
    await button(admin, 'Back up now').click();
    await snapshots(admin).nth(1).waitFor();
    await write('shop_app', 'head -c 9000000 /dev/urandom >/data/file; echo second >/data/row');
    await fact(admin, 'Size').getByText(/^9(\.0)? MB/).waitFor();
    await restore(admin, 'shop_data', snapshots(admin).first());
    await fact(admin, 'Last restore').getByText('Finished').waitFor();
    await fact(admin, 'Size').getByText(/^3(\.0)? MB/).waitFor();
    await prints(/^first$/, 'exec', 'shop_app', 'cat', '/data/row');
    await shoot(admin, '12-restored');
});
step('a restore from a server that does not respond shows its step, and ends with a problem that says so', async () => {
    await write('shop_app', 'echo third >/data/row');
    process.kill(Number(S3_PID), 'SIGSTOP');
    try {
        await restore(admin, 'shop_data', snapshots(admin).first());
        await fact(admin, 'Node').getByText('reading the repository').waitFor();
        await button(admin, 'Cancel restore').waitFor();
        await fact(admin, 'Last restore').getByText('does not respond').waitFor();
        await problems(admin).filter({ hasText: 'was not restored' }).waitFor();
        assert.ok((await listProblems()).some(problem => problem.Code === 'VolumeRestoreFailed'));
        await shoot(admin, '18-failed');
    } finally {
        process.kill(Number(S3_PID), 'SIGCONT');
    }
    await prints(/^third$/, 'exec', 'shop_app', 'cat', '/data/row');
});
step('a deployer backs its own volume up to SFTP and restores it, and gets no button for a volume that it views', async () => {
    await write('blog_app', 'echo first >/data/row');
    await visit(deployer, '/volumes/blog_data');
    await button(deployer, 'Back up now').click();
    await snapshots(deployer).waitFor();
    assert.deepEqual(await actions(deployer), ['Back up now', 'Verify now']);
    await write('blog_app', 'echo second >/data/row');
    await restore(deployer, 'blog_data', snapshots(deployer));
    await fact(deployer, 'Last restore').getByText('Finished').waitFor();
    await prints(/^first$/, 'exec', 'blog_app', 'cat', '/data/row');
    await shoot(deployer, '15-deployer');
    await deployer.getByRole('link', { name: 'Volumes' }).first().click();
    await deployer.getByRole('link', { name: 'shop_data', exact: true }).first().click();
    await fact(deployer, 'Last backup').waitFor();
    assert.deepEqual(await actions(deployer), []);
});
step('a download without progress is a problem, and the deployer cancels it', async () => {
    await write('blog_app', 'echo third >/data/row');
    await visit(deployer, '/volumes/blog_data');
    const release = blockPacks();
    try {
        await restore(deployer, 'blog_data', snapshots(deployer));
        await fact(deployer, 'Node').getByText('restoring').waitFor();
        const stalled = problems(deployer).filter({ hasText: 'makes no progress' });
        await stalled.waitFor({ timeout: stallTimeout });
        assert.ok((await listProblems()).some(problem => problem.Code === 'VolumeRestoreStalled'));
        await shoot(deployer, '18-stalled');
        await button(stalled, 'Cancel restore').click();
        await fact(deployer, 'Last restore').getByText('it was cancelled').waitFor();
        await stalled.waitFor({ state: 'detached' });
        await shoot(deployer, '18-cancelled');
    } finally {
        release();
    }
    await prints(/^third$/, 'exec', 'blog_app', 'cat', '/data/row');
});
step('on a phone, a finger can hit Restore', async () => {
    await deployer.setViewportSize({ width: 390, height: 800 });
    await visit(deployer, '/volumes/blog_data');
    assert.ok((await snapshots(deployer).getByRole('button').boundingBox()).height >= 44);
    await shoot(deployer, 'phone-restore');
});
step('a volume that does not exist has no page of its own', async () => {
    await visit(admin, '/volumes/nothing');
    await admin.getByText('This volume does not exist').waitFor();
    assert.equal(await admin.locator('main .card').count(), 0);
    await shoot(admin, 'no-volume');
});
step('an admin starts a new repository for one that has vanished', async () => {
    fs.rmSync(sftpFolder, { recursive: true });
    await visit(admin, '/volumes/blog_data');
    await button(admin, 'Back up now').click();
    await button(admin, 'Start a new repository').click();
    await shoot(admin, 'new-repository');
    await confirm(admin, 'Back up', 'blog_data');
    await fact(admin, 'Last backup').locator('time').waitFor();
    await snapshots(admin).waitFor();
});
step('the data of a stopped service in a protected stack is removed with a checkbox, and no flag is named', async () => {
    assert.equal(await button(admin, 'Remove blog_data').count(), 0);
    await orch('service', 'scale', 'blog_app=0');
    await button(admin, 'Remove blog_data').click();
    const dialog = admin.getByRole('dialog');
    await dialog.getByText('the data of blog_app').waitFor();
    await dialog.getByRole('textbox').fill('blog_data');
    await button(dialog, 'Remove').click();
    assert.match(await dialog.getByRole('alert').innerText(), /select “Delete it although[^]*protected stack blog$/);
    await dialog.getByRole('checkbox').check();
    await shoot(admin, 'protected-volume');
    await confirm(admin, 'Remove');
    await eventually('the volume is gone', async () => !/^blog_data$/m.test(await orch('volume', 'ls', '--all', '-q')), timeout);
});
step('no page had a fault', finish);
run();
