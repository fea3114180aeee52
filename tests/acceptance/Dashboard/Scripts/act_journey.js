// What people do in the dashboard, against a daemon with the service "web".
const assert = require('node:assert/strict');
const fs = require('node:fs');
const { step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { dashboard, launch, navigate, open } = require('./browser.js');

const socket = process.env.DOCKER_HOST.replace('unix://', '');
const patience = { timeout: 60_000 };
let browser, server, page;
const replicas = (count) => page.getByText(`${count} running`, { exact: true }).waitFor(patience);

step('the printed address opens the cluster', async () => {
    browser = await launch();
    server = await dashboard(socket);
    page = await open(browser, server.address);
    page.setDefaultTimeout(patience.timeout);
    await page.getByRole('heading', { name: 'No problems.' }).waitFor();
    assert.doesNotMatch(page.url(), /key=/);
});
step('the address works once', async () => {
    const other = await open(browser, server.address);
    await other.getByRole('heading', { name: 'This browser is not logged in' }).waitFor();
    await other.context().close();
});
step('a service is scaled, and the message has the command for it', async () => {
    await navigate(page, 'Services');
    await page.getByRole('link', { name: 'web', exact: true }).click();
    await page.getByRole('button', { name: 'Scale' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Replicas').fill('3');
    await dialog.getByText('orch service scale web=3').waitFor();
    await dialog.getByRole('button', { name: 'Scale', exact: true }).click();
    await dialog.waitFor({ state: 'detached' });
    await page.getByText('Scaling web to 3 replicas').waitFor();
    await replicas(3);
});
step('a bad image is refused with a reason, and a rollback shows its difference and asks', async () => {
    await page.getByRole('button', { name: 'Change image' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByRole('textbox', { name: 'Image' }).fill('Not An Image');
    await dialog.getByRole('button', { name: 'Update', exact: true }).click();
    await dialog.getByRole('alert').waitFor();
    assert.match(await dialog.getByRole('alert').innerText(), /Not An Image|image/i);
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    await page.getByRole('button', { name: 'Roll back' }).click();
    assert.match(await dialog.innerText(), /replicas\s+3 → 1/);
    await dialog.getByRole('button', { name: 'Roll back', exact: true }).click();
    await page.getByText('Rolling back web to its previous version').waitFor();
    await replicas(1);
    await page.getByRole('button', { name: 'Roll back' }).waitFor({ state: 'detached' }); // it would lead to the version that was left
});
step('the usage of a service is there when its page opens', async () => {
    await page.locator('figure', { hasText: 'Memory' }).locator('b', { hasText: /iB/ }).waitFor({ timeout: 90_000 });
});
step('a failing service is repaired with the button of its problem', async () => {
    const dialog = page.getByRole('dialog');
    const setCommand = async (from, text) => {
        await from.getByRole('button', { name: 'Change command' }).first().click();
        await dialog.getByRole('textbox').fill(text);
        await dialog.getByRole('button', { name: 'Update', exact: true }).click();
    };
    await page.getByRole('tab', { name: 'Settings' }).click();
    await setCommand(page, 'nothing --at all');
    await page.getByRole('navigation').getByRole('link', { name: 'Overview' }).click();
    await setCommand(page.getByRole('list', { name: 'Problems' }), "sleep '100001'");
    await page.getByRole('heading', { name: 'No problems.' }).waitFor();
});
step('the versions say what changed, and one of them is restored', async () => {
    await page.getByRole('link', { name: 'web', exact: true }).first().click();
    await page.getByRole('tab', { name: 'Deploys' }).click();
    await page.getByRole('button', { name: 'Roll back to version 1' }).click();
    assert.match(await page.getByRole('dialog').innerText(), /command\s+.*100001.* → .*100000/);
    await page.getByRole('dialog').getByRole('button', { name: 'Roll back', exact: true }).click();
    await page.getByText(/Rolled back to version 1 by/).nth(1).waitFor();
    await page.getByRole('tab', { name: 'Overview' }).click();
    await page.getByText('Healthy', { exact: true }).waitFor();
    await replicas(1);
});
step('a terminal runs a shell that follows the keys', async () => {
    await page.getByRole('list', { name: 'Replicas of web' }).getByRole('link').first().click();
    await page.getByRole('tab', { name: 'Terminal' }).click();
    await page.locator('.xterm').click();
    await page.keyboard.type('echo $((6*7)) > /tmp/answer; cat /tmp/answer; tty\n');
    await page.locator('.xterm-rows').getByText('/dev/pts/0').first().waitFor();
    assert.match(await page.locator('.xterm-rows').innerText(), /42/);
    if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/terminal.png` });
    await page.keyboard.type('exit\n');
    await page.getByText('The shell has exited.').waitFor();
});
step('a service has a terminal, and the search finds a line 5,000 lines back', async () => {
    const task = page.url();
    await page.goto(new URL('/services/web?show=terminal', task).href);
    await page.locator('.xterm').click();
    await page.keyboard.type('cat /tmp/answer; seq 5000 | sed 1s/1/Needle/ >/proc/1/fd/1; echo written$((1+1))\n');
    await page.locator('.xterm-rows').getByText('written2').waitFor();
    await page.getByRole('tab', { name: 'Logs' }).click();
    await page.getByLabel('Search the log').fill('needle');
    await page.getByText(/^1 line found\. Searched /).waitFor();
    await page.getByRole('log').getByText('Needle').waitFor();
    await page.goto(task);
});
step('files are listed, uploaded and downloaded', async () => {
    await page.getByRole('tab', { name: 'Files' }).click();
    await page.getByRole('link', { name: 'tmp/' }).click();
    await page.getByRole('cell', { name: 'answer', exact: true }).waitFor();
    await page.getByLabel('Upload files').setInputFiles({ name: 'a "b" é.txt', mimeType: 'text/plain', buffer: Buffer.from('some text') });
    await page.getByText('was uploaded to /tmp').waitFor();
    const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Download a "b" é.txt' }).click()]);
    assert.equal(fs.readFileSync(await download.path(), 'utf8'), 'some text');
    if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/files.png` });
});
step('the audit log has the scale and the terminal, and its filters select by user, stack and time', async () => {
    await page.goto(new URL('/changes', page.url()).href);
    const filter = async (label, value, shown) => {
        await page.getByLabel(label, { exact: true }).fill(value);
        await page.getByRole('button', { name: 'Filter', exact: true }).click();
        await page.getByText(shown).first().waitFor();
    };
    await page.locator('.activity li', { hasText: 'ran a command' }).locator('code', { hasText: 'sh' }).first().waitFor();
    const [scaled, nothing] = ['scaled: replicas from 1 to 3', 'Nothing recorded.'];
    await filter('User', 'nobody', nothing);
    await filter('User', 'root', scaled);
    await filter('Stack', 'other', nothing);
    await filter('Stack', '', scaled);
    await filter('To', '2020-01-01T00:00', nothing);
    await page.getByText(/orch events --audit --filter user=root --until 20/).waitFor();
    await page.goBack();
    await page.getByText(scaled).first().waitFor();
    if (process.env.SHOTS) await page.screenshot({ path: `${process.env.SHOTS}/audit.png` });
});
step('no page had a fault', async () => {
    // The browser notes each refused call, such as that for the log of a task that is gone.
    assert.deepEqual(page.faults.filter((fault) => !/status of 4\d\d|WebSocket connection/.test(fault)), []);
});
step('the dashboard ends', async () => {
    server.end();
    await page.getByText('The dashboard is not responding').first().waitFor();
    await browser.close();
});
run();
