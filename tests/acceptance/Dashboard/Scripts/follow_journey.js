// Pages that stay open while an admin changes the user's rights, and while tasks end.
const assert = require('node:assert/strict');
const { eventually, step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { button, confirm, deploy, finish, listProblems, logIn, orch, prints, problems, shoot, timeout, visit } =
    require('./served.js');

const password = 'correct-horse-1';
const loopTime = 30_000;
let admin, user;

const actions = page => page.locator('.head .actions button').allTextContents();
const hasActions = (page, wanted) =>
    eventually(`the buttons are [${wanted}]`, async () => String(await actions(page)) === String(wanted), timeout);
const menuEntry = (page, name) => page.getByRole('navigation').getByRole('link', { name, exact: true });
const talker = variable => ({ command: ['sh', '-c', 'echo "login with $$0"; echo hay; sleep 1d', `\${${variable}}`] });

async function search(page, text) {
    await page.keyboard.press('/');
    await page.getByRole('combobox', { name: 'Search the cluster' }).fill(text);
}

step('two stacks store the same value, and a viewer sees only the variable of the stack that it reads', async () => {
    await orch('stack', 'env', 'set', 'bank', `BANK_PASSWORD=${password}`);
    await orch('stack', 'env', 'set', 'shop', `SHOP_PASSWORD=${password}`);
    await deploy('bank', { services: { app: talker('BANK_PASSWORD') } });
    await deploy('shop', { services: { app: talker('SHOP_PASSWORD'), agent: { volumes: ['/etc:/host:ro'] } } });
    admin = await logIn('ann', '--role', 'admin');
    user = await logIn('eve', '--role', 'viewer');
    for (const [stack, own, other] of [['bank', 'BANK_PASSWORD', 'SHOP_PASSWORD'], ['shop', 'SHOP_PASSWORD', 'BANK_PASSWORD']]) {
        for (const tab of ['settings', 'logs']) {
            await visit(user, `/services/${stack}_app?show=${tab}`);
            await user.getByRole('tabpanel').getByText('login with').first().waitFor();
            const text = await user.getByRole('tabpanel').innerText();
            assert.ok(text.includes(`\${${own}}`) && !text.includes(other) && !text.includes(password), text);
        }
    }
    await shoot(user, '19-mask');
});
step('the label, the menu and the buttons follow a change of the role', async () => {
    const all = ['Scale', 'Change image', 'Restart', 'Remove'];
    await visit(user, '/services/shop_app');
    await user.getByRole('heading', { name: 'shop_app' }).waitFor();
    await orch('user', 'update', 'eve', '--role', 'admin');
    await user.getByText('eve · admin').waitFor();
    await hasActions(user, all);
    await shoot(user, '17-admin');
    await menuEntry(user, 'Users').click();
    await user.getByRole('table', { name: 'Users' }).waitFor();
    await orch('user', 'update', 'eve', '--role', 'deployer', '--stack-add', 'shop');
    await user.getByText('eve · deployer').waitFor();
    await user.getByRole('table', { name: 'Users' }).waitFor({ state: 'detached' });
    assert.equal(await menuEntry(user, 'Users').count() + await menuEntry(user, 'Images').count(), 0);
    await shoot(user, '17-deployer');
    await visit(user, '/services/shop_app');
    await hasActions(user, all);
});
step('a deployer may only remove a service that has more rights than the deployer, until it gets the grant', async () => {
    await visit(user, '/services/shop_agent');
    await hasActions(user, ['Remove']);
    assert.equal(await user.getByRole('tab', { name: 'Terminal' }).count(), 0);
    await shoot(user, '17-restricted');
    await orch('user', 'update', 'eve', '--grant-add', 'bind-ro:/etc');
    await button(user, 'Scale').waitFor();
});
step('a deployer creates and replaces a config, and removes a network of its stack', async () => {
    await visit(user, '/configs');
    await button(user, 'New config').click();
    await user.getByRole('dialog').getByRole('textbox', { name: 'Name' }).fill('shop_motto');
    await user.getByRole('dialog').getByRole('textbox', { name: 'Content' }).fill('first');
    await shoot(user, '15-config');
    await confirm(user, 'Create');
    await button(user, 'Replace shop_motto').click();
    await user.getByRole('dialog').getByRole('textbox').fill('second');
    await confirm(user, 'Replace');
    await prints(/second/, 'config', 'inspect', '--pretty', 'shop_motto');
    await orch('network', 'create', '--driver', 'overlay', '--label', 'com.docker.stack.namespace=shop', 'shop_spare');
    await visit(user, '/networks');
    await button(user, 'Remove shop_spare').click();
    await confirm(user, 'Remove', 'shop_spare');
    assert.doesNotMatch(await orch('network', 'ls'), /shop_spare/);
});
step('the search finds users and all pages of the menu, and only those that the user may open', async () => {
    await search(admin, 'eve');
    await admin.getByRole('option', { name: 'eve user' }).waitFor();
    await shoot(admin, 'search');
    for (const name of await admin.getByRole('navigation').locator('.menu a').allInnerTexts()) {
        await admin.getByRole('combobox').fill(name.match(/\w+/)[0]);
        await admin.getByRole('option', { name: `${name.match(/\w+/)[0]} page` }).waitFor();
    }
    await admin.getByRole('option', { name: 'Users page' }).click();
    await admin.getByRole('heading', { level: 1, name: 'Users' }).waitFor();
    await search(user, 'Images');
    await user.getByText('No results').waitFor();
});
step('the search and the range of a log survive a reload', async () => {
    await visit(admin, '/services/bank_app?show=logs');
    await admin.getByRole('log').getByText('hay').waitFor();
    await admin.getByLabel('Range').selectOption({ label: 'Last hour' });
    await admin.getByLabel('Search the log').fill('login with');
    await admin.getByText('1 line found').waitFor();
    await admin.reload();
    await admin.getByText('1 line found').waitFor();
    assert.equal(await admin.getByLabel('Search the log').inputValue(), 'login with');
    assert.equal(await admin.getByLabel('Range').inputValue(), '3600');
    await shoot(admin, 'log-search');
});
step('a new shell opens in the task that has replaced the former one', async () => {
    const showsHost = async () => {
        const name = await orch('exec', 'bank_app', 'hostname');
        await admin.locator('.terminal').getByText('#').first().waitFor();
        await admin.keyboard.type('echo "on $(hostname)"\n');
        await admin.locator('.terminal').getByText(`on ${name}`).first().waitFor();
    };
    await visit(admin, '/services/bank_app?show=terminal');
    await showsHost();
    await orch('service', 'update', '--env-add', 'ROUND=2', 'bank_app');
    await button(admin, 'Open a new shell').click();
    await button(admin, 'Open a new shell').waitFor({ state: 'detached' });
    await showsHost();
    await shoot(admin, 'new-shell');
});
step('an open directory shows a new file, and a removed container loses its buttons', async () => {
    await orch('run', '--detach', '--name', 'plain', 'busybox:latest', 'sleep', '1d');
    await visit(admin, '/containers/plain?show=files&path=/tmp');
    await admin.getByText('This directory is empty').waitFor();
    await orch('exec', 'plain', 'touch', '/tmp/later');
    await admin.getByRole('cell', { name: 'later', exact: true }).waitFor();
    await orch('rm', '--force', 'plain');
    await admin.getByRole('alert').getByText('No such container').waitFor();
    await hasActions(admin, []);
});
const loops = [['slow', 'sleep 6; exit 3', 'Failing', 'keeps failing'], ['fast', 'exit 3', 'Down', 'is down']];
for (const [stack, script, word, summary] of loops) {
    step(`a crash loop of "${script}" keeps one state and one summary`, async () => {
        const app = { command: ['sh', '-c', script], deploy: { restart_policy: { condition: 'any', delay: '2s' } } };
        await deploy(stack, { services: { app } }, '--detach');
        await visit(admin, `/services/${stack}_app`);
        await problems(admin).getByText(/Failed \d+ times/).waitFor();
        const seen = new Set();
        for (const end = Date.now() + loopTime; Date.now() < end; await admin.waitForTimeout(100))
            seen.add(String(await admin.locator('.head .state, .problems .what b').allTextContents()));
        assert.deepEqual([...seen], [`${word},Service ${stack}_app ${summary}`]);
        assert.ok((await listProblems()).some(problem => problem.Code === 'TaskExited' && problem.Subject === `${stack}_app`));
        await shoot(admin, `crash-loop-${stack}`);
        await orch('stack', 'rm', stack);
    });
}
step('no page had a fault', finish);
run();
