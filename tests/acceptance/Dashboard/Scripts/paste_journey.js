// A pasted file: its draft outlasts the page, its preview stores nothing, and its deploy applies the plan that was shown.
const assert = require('node:assert/strict');
const { spawn } = require('node:child_process');
const fs = require('node:fs');
const { eventually, step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { navigate } = require('./browser.js');
const forms = require('./forms.js');

const { awaitEnv, button, confirm, envOf, orch, preview, see, shoot, storedOf, timeout, visit } = forms;
const file = (mode, more = '    volumes: ["data:/data"]\n') => `# the shop, in mode ${mode}
services:
  web:
    image: busybox
    init: true
    restart: always
    command: sh -c "touch /data/order; exec httpd -f"
    environment:
      MODE: ${mode}
      DB_PASSWORD: \${DB_PASSWORD}
    expose: [80]
${more}volumes: {data: }
`;
const inline = password =>
    `services:\n  app:\n    image: busybox\n    init: true\n    command: sleep 1d\n    environment:\n      API_TOKEN: ${password}\n\n`;
let page;

const editor = (tab = page) => tab.getByRole('textbox', { name: 'Stack file', exact: true });
const lastDeploy = stack => page.evaluate(async path => (await (await fetch(path)).json())[0], `/api/orch/stacks/${stack}/deploys`);
const awaitDeploy = stack => eventually('the deploy has ended', async () => (await lastDeploy(stack)).EndedAt, timeout);

async function edit(tab, stack, text) {
    await visit(tab, `/stacks/${stack}?show=file`);
    const reveal = button(tab, 'Show passwords and edit');
    await editor(tab).or(reveal).waitFor();
    if (await reveal.isVisible())
        await reveal.click();
    if (text)
        await editor(tab).fill(text(await editor(tab).inputValue()));
}

async function deploy(tab, stack) {
    await button(tab, 'Deploy').click();
    await see(tab, `${stack} is being deployed`);
}

step('an admin logs in', async () => page = await forms.begin());
step('a draft outlasts the menu, a reload and the end of the session, and the browser keeps no password', async () => {
    const text = `${inline('hunter2')}x-url: postgres://app:\${SMTP_PASSWORD}@db/app # größer\nx-command: redis --requirepass hunter5\n`;
    await visit(page, '/deploy');
    await page.getByLabel('Stack name').fill('draft');
    await editor().fill(text);
    await page.getByLabel('Value of SMTP_PASSWORD').fill('hunter3');
    await button(page, 'Add a variable').click();
    await page.getByLabel('Name of the variable').fill('REGION');
    await navigate(page, 'Nodes');
    await page.goBack();
    assert.equal(await page.getByLabel('Value of SMTP_PASSWORD').inputValue(), 'hunter3');
    const stored = await page.evaluate(() => [sessionStorage, localStorage].flatMap(Object.values).map(one => one + atob(one)).join());
    assert.doesNotMatch(stored, /hunter|busybox/);

    await page.reload();
    await editor().waitFor();
    const other = await forms.openTab('/');
    await button(other, 'Log out').click();
    await other.locator('#password').waitFor();
    await other.close();
    await forms.logIn(page); // the first tab shows the login page by itself
    const labels = ['Stack name', 'Name of the variable', 'Value of SMTP_PASSWORD'];
    assert.equal(await editor().inputValue(), text);
    assert.deepEqual(await Promise.all(labels.map(label => page.getByLabel(label).inputValue())), ['draft', 'REGION', '']);
    await shoot(page, '02-draft');
});
step('the draft of a running stack is kept until it is discarded', async () => {
    await page.getByLabel('Value of REGION').fill('north');
    await editor().fill(inline('hunter2'));
    await preview(page);
    await deploy(page, 'draft');
    await edit(page, 'draft', () => inline('hunter4'));
    await button(page, 'Discard the draft').waitFor();
    await edit(page, 'draft');
    assert.equal(await editor().inputValue(), inline('hunter4'));
    await button(page, 'Discard the draft').click();
    await button(page.getByRole('dialog'), 'Discard').click();
    await see(page, 'The draft was discarded');
    await edit(page, 'draft');
    assert.equal(await editor().inputValue(), inline('hunter2'));
});
step('the deploy waits for a password', async () => {
    await visit(page, '/deploy');
    await page.getByLabel('Stack name').fill('shpo');
    await editor().fill(file('one'));
    await preview(page);
    await see(page, 'The deploy waits for a value');
    assert.equal(await button(page, 'Deploy').count(), 0);
    await shoot(page, '01-waits');
});
step('only the corrected names are deployed, and once for two clicks', async () => {
    await page.getByLabel('Value of DB_PASSWORD').fill('first-password');
    await page.getByLabel('Add a host name').fill('shpo.test');
    await preview(page);
    await page.getByLabel('Stack name').fill('shop');
    await page.getByLabel('Add a host name').fill('shop.test');
    await button(page, 'Deploy').waitFor({ state: 'detached' });
    await preview(page);
    await shoot(page, '06-corrected');
    let sent = 0;
    page.on('request', request => sent += request.method() === 'PUT' ? 1 : 0);
    await button(page, 'Deploy').evaluate(element => [element.click(), element.click()]);
    await see(page, '1 of 1 task running');
    assert.equal(sent, 1);
    assert.deepEqual([await storedOf('shpo'), await storedOf('shop')], ['', 'DB_PASSWORD=first-password']);
    assert.doesNotMatch(await orch('route', 'ls'), /shpo/);
    assert.match(await orch('route', 'ls'), /shop\.test/);
});
step('a preview under the name of a running stack names it, and leaves its password', async () => {
    await visit(page, '/deploy');
    await page.getByLabel('Stack name').fill('shop');
    await editor().fill(file('one'));
    await button(page, 'Add a variable').click();
    await page.getByLabel('Name of the variable').fill('DB_PASSWORD');
    await page.getByLabel('Value of DB_PASSWORD').fill('other-password');
    await preview(page);
    await see(page, 'The stack shop exists, with shop_web');
    await button(page, 'Deploy').click();
    await see(page, 'This replaces the stored value of DB_PASSWORD');
    await shoot(page, '03-owner');
    await button(page, 'Cancel').click();
    assert.equal(await storedOf('shop'), 'DB_PASSWORD=first-password');
});
step('a preview does not undo the deploy of another tab', async () => {
    await edit(page, 'shop', text => text.replaceAll('one', 'mine'));
    await preview(page);
    const other = await forms.openTab('/');
    await edit(other, 'shop', text => text.replaceAll('one', 'two'));
    await preview(other);
    await deploy(other, 'shop');
    await other.close();
    await button(page, 'Deploy').click();
    await see(page, 'has changed since this plan was shown');
    await see(page, 'The stack has changed since this draft was begun');
    await shoot(page, '04-stale');
    assert.ok((await envOf('shop_web')).includes('MODE=two'));
    assert.match(await editor().inputValue(), /MODE: mine/);
});
step('a rollback brings back the file with its comment, and a generated file has no label of orch', async () => {
    await awaitDeploy('shop');
    await preview(page);
    await deploy(page, 'shop');
    await awaitDeploy('shop');
    await button(page, 'Roll back').click();
    await button(page.getByRole('dialog'), 'Roll back').click();
    await awaitEnv('shop_web', 'MODE=two');
    await edit(page, 'shop');
    assert.match(await editor().inputValue(), /^# the shop, in mode two/);
    await orch('service', 'update', '--detach', '--label-add', 'team=web', 'shop_web');
    await see(page, 'This file is generated from the running stack');
    await edit(page, 'shop');
    assert.doesNotMatch(await editor().inputValue(), /orch\.\w/);
    await preview(page);
    await page.getByRole('heading', { name: 'No changes' }).waitFor();
    await shoot(page, 'generated');
});
step('the terminal’s confirmation does not undo a change that came while it waited', async () => {
    await awaitDeploy('shop');
    fs.writeFileSync(`${forms.folder}/compose.yml`, file('late'));
    const env = { ...process.env, CI: '' };
    const command = `${forms.orchWords.join(' ')} stack deploy -d shop`;
    const terminal = spawn('script', ['-qec', command, '/dev/null'], { cwd: forms.folder, env });
    let text = '';
    terminal.stdout.on('data', piece => text += piece);
    const ended = new Promise(resolve => terminal.on('close', resolve));
    await eventually('a question', () => text.includes('Are you sure'), timeout);
    await orch('service', 'update', '--detach', '--env-add', 'HOTFIX=1', 'shop_web');
    terminal.stdin.write('y\n');
    assert.equal(await ended, 1, text);
    assert.match(text, /has changed since this plan was shown/);
    assert.ok((await envOf('shop_web')).includes('HOTFIX=1'));
});
step('an empty value and a wrong name are not stored by accident', async () => {
    await visit(page, '/stacks/shop?show=variables');
    const dialog = page.getByRole('dialog');
    await button(page, 'Change DB_PASSWORD').click();
    await button(dialog, 'Store').click();
    await dialog.getByRole('alert').waitFor();
    await shoot(page, '05-empty');
    await button(dialog, 'Cancel').click();
    await button(page, 'Store a variable').click();
    await dialog.getByLabel('Name', { exact: true }).fill('A=B');
    await dialog.getByLabel('Store an empty value').check();
    await button(dialog, 'Store').click();
    assert.equal(await storedOf('shop'), 'DB_PASSWORD=first-password');
    await dialog.getByLabel('Name', { exact: true }).fill('A');
    await button(dialog, 'Store').click();
    await button(page, 'Remove A').waitFor();
    await orch('stack', 'env', 'rm', 'shop', 'A');
});
step('a mount with data is given up with a confirmation, in a protected stack with an option too', async () => {
    await edit(page, 'shop', () => `x-orch: {protected: true}\n${file('three')}`);
    await preview(page);
    await button(page, 'Deploy').click();
    await confirm(page, 'shop', 'Deploy');
    await awaitEnv('shop_web', 'MODE=three');
    await awaitDeploy('shop');
    await edit(page, 'shop', () => `x-orch: {protected: true}\n${file('four', '')}`);
    await preview(page);
    await shoot(page, '08-protected');
    await page.getByLabel('Override the protection').check();
    await preview(page);
    await button(page, 'Deploy').click();
    await page.getByRole('dialog').getByText(/shop_data/).waitFor();
    await shoot(page, '08-confirm');
    await confirm(page, 'shop', 'Deploy');
    await awaitEnv('shop_web', 'MODE=four');
});
step('the preview warns of a file that was not pasted, and names the option that removes a service', async () => {
    await edit(page, 'draft', () => 'services:\n  proxy:\n    image: busybox\n    volumes: ["./nginx.conf:/etc/nginx/nginx.conf"]\n');
    await preview(page);
    await see(page, /nginx\.conf does not exist/);
    await see(page, /draft_app is no longer in the file.*“Remove services that are not in the file”/);
    await shoot(page, '10-missing');
});
step('on a phone the form leaves the editor in sight', async () => {
    const size = page.viewportSize();
    await page.setViewportSize({ width: 390, height: 700 });
    const [code, side] = [await page.locator('.editor').boundingBox(), await page.locator('.side').boundingBox()];
    await shoot(page, 'phone');
    await page.setViewportSize(size);
    assert.ok(side.y >= code.y + code.height);
});
step('a removal says what goes and what stays, and the next preview says what it finds', async () => {
    await awaitDeploy('shop');
    await visit(page, '/stacks/shop');
    await button(page, 'Remove').click();
    await see(page, 'its pasted file are deleted');
    await see(page, 'its stored variables stay');
    const download = page.waitForEvent('download');
    await page.getByRole('link', { name: 'Download the file' }).click();
    assert.match(fs.readFileSync(await (await download).path(), 'utf8'), /# the shop, in mode four/);
    await confirm(page, 'shop', 'Remove');
    await see(page, 'Confirm again to override this protection');
    await shoot(page, '11-remove');
    await button(page.getByRole('dialog'), 'Remove').click();
    await see(page, 'shop was removed');
    await eventually('the stack is gone', async () => !/shop/.test(await orch('service', 'ls')), timeout);
    await page.evaluate(() => sessionStorage.clear());
    await visit(page, '/deploy');
    await page.getByLabel('Stack name').fill('shop');
    await editor().fill(file('five'));
    await preview(page);
    await see(page, 'the data in shop_data and the stored value of DB_PASSWORD');
    await shoot(page, '11-again');
});
step('no page had a fault', forms.end);
run();
