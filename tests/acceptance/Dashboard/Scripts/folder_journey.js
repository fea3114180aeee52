// A shared folder with a task on each of three nodes, and the loss of the node that serves it.
const assert = require('node:assert/strict');
const { eventually, step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { button, confirm, deploy, fact, finish, folder, lab, listProblems, logIn, orch, prints, problems, shoot, store, timeout, visit } =
    require('./served.js');

/** Longer than the five probes after which a node reports a tunnel. */
const watchTime = 45_000;
let page, dialog;

const listTasks = () => orch('service', 'ps', '--quiet', '--filter', 'desired-state=running', 'shop_web');

step('a shared folder is described as one, with all its tasks', async () => {
    await store('secret', 'backup_password', 'a long password for the backups');
    await deploy('shop', {
        services: {
            web: { volumes: ['uploads:/uploads'], deploy: { replicas: 3 } },
            db: { volumes: ['data:/data'], deploy: { placement: { constraints: ['node.hostname != host2'] } } },
        },
        volumes: {
            uploads: { 'x-orch': { data: 'shared', backup: { to: `${folder}/backups`, password: 'backup_password' } } },
            data: { 'x-orch': { copies: 1, every: '5s' } },
        },
        secrets: { backup_password: { external: true } },
    });
    await orch('exec', 'shop_web.1', 'sh', '-c', 'echo first >/uploads/row');
    await orch('exec', 'shop_db', 'sh', '-c', 'echo first >/data/row');
    await orch('volume', 'move', 'shop_uploads', 'host2');
    page = await logIn('ann', '--role', 'admin');
    dialog = page.getByRole('dialog');
    await visit(page, '/volumes/shop_uploads');
    await page.getByText('serves it to the tasks on all nodes').waitFor();
    await fact(page, 'Used by').getByText('3 tasks on 3 nodes').waitFor();
    await page.getByRole('table', { name: 'Volumes on disks' }).getByText('3 tasks on 3 nodes').waitFor();
    assert.doesNotMatch(await page.getByRole('main').innerText(), /data moves with it|separate volumes/);
    await shoot(page, '13-shared');
});
step('its restore and its move say that the tasks keep running, and they do', async () => {
    const before = await listTasks();
    await button(page, 'Back up now').click();
    await page.getByRole('button', { name: /^Restore / }).waitFor();
    await orch('exec', 'shop_web.1', 'sh', '-c', 'echo second >/uploads/row');
    await page.getByRole('button', { name: /^Restore / }).click();
    await dialog.getByText('keep running').waitFor();
    await shoot(page, '13-restore');
    await confirm(page, 'Restore', 'shop_uploads');
    await fact(page, 'Last restore').getByText('Finished').waitFor();
    await button(page, 'Move').click();
    await dialog.getByText('keep running where they are').waitFor();
    await dialog.getByRole('combobox').selectOption({ label: 'host3' });
    await shoot(page, '13-move');
    await confirm(page, 'Move');
    await eventually('host3 serves it', async () => await fact(page, 'Served by').innerText() === 'host3', timeout);
    await prints(/^first$/, 'exec', 'shop_web.2', 'cat', '/uploads/row');
    assert.equal(await listTasks(), before);
});
step('the overview names the node on which the folder depends without repeating itself', async () => {
    await orch('volume', 'prune', '--force', '--diverged', 'shop'); // the restore has left them
    await orch('volume', 'move', 'shop_data', 'host3');
    await prints(/^shop_data 1\/1/m, 'volume', 'ls', '--owned', '--format', '{{.Name}} {{.Copies}}');
    await visit(page, '/');
    const line = page.locator('p').filter({ hasText: /^Without host3/ });
    await line.filter({ hasText: 'shop_uploads would be unavailable' }).waitFor();
    assert.doesNotMatch(await line.innerText(), /without host3/);
    await shoot(page, 'survival');
});
step('the loss of its node is one problem, which blames no firewall and does not call the service recovered', async () => {
    await visit(page, '/');
    await lab('stop', 'host3');
    await problems(page).filter({ hasText: 'shop_uploads is not available' }).waitFor({ timeout: 2 * timeout });
    await problems(page).filter({ hasText: 'has brought back shop_db' }).waitFor({ timeout: 2 * timeout });
    for (const end = Date.now() + watchTime; Date.now() < end; await page.waitForTimeout(1000)) {
        const listed = await listProblems();
        assert.deepEqual(listed.filter(problem => ['TunnelDown', 'SharedFolderFailing'].includes(problem.Code)), []);
        assert.doesNotMatch(JSON.stringify(listed) + await page.getByRole('main').innerText(), /firewall|brought back[^;]*shop_web/);
    }
    await shoot(page, '14-lost');
    const ofLoss = problems(page).filter({ hasText: /host3|192\.168\.200\.13|shop/ }); // a busy machine gives its nodes others
    assert.equal(await ofLoss.count(), 1);
    assert.match(await ofLoss.innerText(), /so shop_web cannot use it/);
});
step('the service without its folder is not called healthy', async () => {
    await visit(page, '/services/shop_web');
    await problems(page).filter({ hasText: 'shop_uploads is not available' }).waitFor();
    assert.equal(await page.locator('.head .state').innerText(), 'Failing');
    await shoot(page, '14-service');
});
step('the removal of that node names its checkbox, and no flag', async () => {
    await visit(page, '/nodes');
    await page.getByRole('link', { name: 'host3', exact: true }).first().click();
    await button(page, 'Remove').click();
    await dialog.getByRole('textbox').fill('host3');
    await button(dialog, 'Remove').click();
    const refusal = await dialog.getByRole('alert').innerText();
    assert.match(refusal, /select “Discard data[^]*only up-to-date copy of the volumes? shop_uploads/);
    assert.doesNotMatch(refusal, /force/);
    await dialog.getByRole('checkbox').check();
    await shoot(page, 'remove-node');
    await confirm(page, 'Remove');
    assert.doesNotMatch(await orch('node', 'ls'), /host3/);
});
step('no page had a fault', finish);
run();
