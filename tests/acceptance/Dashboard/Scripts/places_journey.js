// Stacks, networks, images, volumes, secrets, configs and the search, against a daemon that is a cluster of one host. Then pictures of all.
const assert = require('node:assert/strict');
const fs = require('node:fs');
const { step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { dashboard, launch, navigate, open, picture } = require('./browser.js');

const socket = process.env.DOCKER_HOST.replace('unix://', '');
const axe = fs.readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
const looks = { light: {}, dark: { colorScheme: 'dark' }, narrow: { width: 390 }, 'narrow-dark': { colorScheme: 'dark', width: 390 } };
const file = `services:
  web:
    image: busybox
    command: sleep 100000
    stop_grace_period: 0s
    networks: [inside]
    volumes: ["data:/data"]
    environment: { MODE: fast, DATABASE_URL: "postgres://app:hunter2@db" }
  db:
    image: busybox
    command: sleep 100000
    stop_grace_period: 0s
    networks: [inside]
networks: { inside: }
volumes: { data: }
`;
let browser, server, page, text;
const foresee = () => page.getByRole('button', { name: 'Preview changes' }).click();

step('the stacks are reached from the first page', async () => {
    browser = await launch();
    server = await dashboard(socket);
    page = await open(browser, server.address);
    page.setDefaultTimeout(60_000);
    await navigate(page, 'Stacks');
    await page.getByText('There are no stacks yet').waitFor();
    await page.getByRole('link', { name: 'Deploy a stack' }).click();
    text = page.getByRole('textbox', { name: 'Stack file', exact: true });
});
step('a mistake is told with its line, and leads there', async () => {
    await page.getByLabel('Stack name').fill('shop');
    await text.fill(file.replace('command: sleep 100000', 'comand: sleep 100000'));
    await foresee();
    await page.getByRole('button', { name: /^Line 4, column 5$/ }).click();
    assert.equal(await text.evaluate((field) => field.value.slice(field.selectionStart, field.selectionStart + 6)), 'comand');
});
step('a new stack is shown before it is deployed, and its tasks start', async () => {
    await text.fill(file);
    await foresee();
    await page.getByRole('heading', { name: '3 changes' }).waitFor();
    await page.getByText(/orch stack deploy .* shop$/).first().waitFor();
    await page.getByRole('button', { name: 'Deploy', exact: true }).click();
    await page.getByRole('heading', { level: 1, name: 'shop' }).waitFor();
    await page.getByText('2 services · 2 of 2 tasks running').waitFor();
});
step('a read-only dashboard offers nothing that it refuses', async () => {
    const limited = await dashboard(socket, '--read-only');
    try {
        const other = await open(browser, limited.address);
        other.setDefaultTimeout(60_000);
        await other.goto(new URL('/stacks/shop?show=file', limited.address).href);
        await other.locator('pre', { hasText: /MODE: .?\(hidden\)/ }).waitFor();
        assert.equal(await other.getByRole('button', { name: /Preview changes|edit|Remove/ }).count(), 0);
        const [task] = await other.evaluate(async () => (await fetch('/api/tasks')).json());
        await other.goto(new URL(`/tasks/${task.ID}?show=files`, limited.address).href);
        await other.getByText('read-only', { exact: true }).waitFor();
        await other.getByRole('tab', { name: 'Logs' }).waitFor();
        assert.deepEqual(await other.getByRole('tab').allTextContents(), ['Logs']);
        assert.deepEqual(other.faults, []);
        await other.close();
    } finally {
        limited.end();
    }
});
step('the file of a stack that runs changes nothing, and a change of it is told', async () => {
    await page.getByRole('tab', { name: 'File' }).click();
    await page.getByText('postgres://app:••••••@db').waitFor();
    await page.getByRole('button', { name: 'Show passwords and edit' }).click();
    assert.match(await text.inputValue(), /app:hunter2@db/);
    await foresee();
    await page.getByRole('heading', { name: 'No changes' }).waitFor();
    await text.fill((await text.inputValue()).replace('MODE: fast', 'MODE: slow'));
    await foresee();
    await page.getByRole('heading', { name: '1 change' }).waitFor();
    assert.match(await page.locator('.changes').innerText(), /environment\.MODE\s+fast → slow/);
});
step('removing a service by the file asks for its name', async () => {
    const now = await text.inputValue();
    await text.fill(now.slice(0, now.indexOf('  db:')) + now.slice(now.indexOf('networks: {')));
    await page.getByLabel('Remove services that are not in the file').check();
    await foresee();
    await page.getByRole('button', { name: 'Deploy', exact: true }).click();
    const dialog = page.getByRole('dialog');
    assert.equal(await dialog.getByRole('button', { name: 'Deploy and remove' }).isDisabled(), true);
    await dialog.getByLabel('Type shop_db to confirm').fill('shop_db');
    await dialog.getByRole('button', { name: 'Deploy and remove' }).click();
    await page.getByText(/^1 service · /).waitFor();
});
step('a variable is stored, is not shown if it is a password, and is removed', async () => {
    await page.getByRole('tab', { name: 'Variables' }).click();
    await page.getByRole('button', { name: 'Store a variable' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Name', { exact: true }).fill('DB_PASSWORD');
    await dialog.getByLabel('Value', { exact: true }).fill('hunter4');
    await dialog.getByRole('button', { name: 'Store', exact: true }).click();
    await page.getByRole('button', { name: 'Remove DB_PASSWORD' }).click();
    assert.doesNotMatch(await page.locator('main').innerText(), /hunter4/);
    await dialog.getByLabel('Type DB_PASSWORD to confirm').fill('DB_PASSWORD');
    await dialog.getByRole('button', { name: 'Remove' }).click();
    await page.getByText('No variables yet.').waitFor();
});
step('the watch of a branch that cannot be read is refused in its dialog', async () => {
    await navigate(page, 'Builds');
    await page.getByRole('button', { name: 'Watch a branch' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Repository').fill('http://localhost:1/nope.git#main');
    await dialog.getByLabel('Name of the watch').fill('site');
    await dialog.getByLabel('Image', { exact: true }).fill('localhost:1/nope');
    await dialog.getByRole('button', { name: 'Watch', exact: true }).click();
    await dialog.getByRole('alert').getByText('localhost').first().waitFor();
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    await page.getByText('No watched branches.').waitFor();
});
step('a secret is created and replaced, is never shown, and is removed by its name', async () => {
    await navigate(page, 'Secrets');
    await page.getByRole('button', { name: 'New secret' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Name', { exact: true }).fill('key');
    await dialog.getByLabel('Content', { exact: true }).fill('hunter2');
    await dialog.getByRole('button', { name: 'Create', exact: true }).click();
    await page.getByRole('cell', { name: 'key', exact: true }).waitFor();
    await page.getByRole('button', { name: 'Replace key' }).click();
    await dialog.getByLabel('New content').fill('hunter3');
    await dialog.getByRole('button', { name: 'Replace', exact: true }).click();
    await page.getByText('The secret key was replaced').waitFor();
    assert.doesNotMatch(await page.content(), /hunter[23]/);
    await page.getByRole('button', { name: 'Remove key' }).click();
    await dialog.getByLabel('Type key to confirm').fill('key');
    await dialog.getByRole('button', { name: 'Remove' }).click();
    await page.getByText('There are no secrets.').waitFor();
});
step('an unused volume is told with what it frees, and removed', async () => {
    await navigate(page, 'Volumes');
    await page.getByRole('cell', { name: 'shop_data' }).first().waitFor();
    await page.getByRole('button', { name: 'Remove left' }).click();
    await page.getByRole('dialog').getByLabel('Type left to confirm').fill('left');
    await page.getByRole('dialog').getByRole('button', { name: 'Remove' }).click();
    await page.getByRole('cell', { name: 'left', exact: true }).waitFor({ state: 'detached' });
});
step('the search finds anything by a part of its name', async () => {
    await page.keyboard.press('/');
    await page.getByRole('combobox', { name: 'Search the cluster' }).fill('inside');
    await page.getByRole('option', { name: 'shop_inside network' }).waitFor();
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { level: 1, name: 'Networks' }).waitFor();
});
step('every page is legible, fits, and has no fault of accessibility', async () => {
    const wrong = [];
    for (const [look, { colorScheme = 'light', width = 1360 }] of Object.entries(looks)) {
        await page.emulateMedia({ colorScheme });
        await page.setViewportSize({ width, height: 850 });
        for (const path of ['stacks', 'stacks/shop?show=file', 'deploy', 'networks', 'images', 'volumes', 'secrets', 'configs']) {
            await page.goto(new URL(`/${path}`, server.address).href);
            await page.getByRole('heading', { level: 1 }).waitFor();
            await page.waitForTimeout(500); // the lists that the page asks for
            if (process.env.SHOTS) await picture(page, `${process.env.SHOTS}/${path.replace(/\W+/g, '-')}-one-host-${look}.png`);
            if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) wrong.push(`${path} in ${look} is too wide`);
            await page.evaluate(`${axe}; 0`);
            const { violations } = await page.evaluate(() => axe.run());
            wrong.push(...violations.flatMap((rule) =>
                rule.nodes.map((node) => `${path} in ${look}: ${rule.id}: ${node.target} ${node.failureSummary.replaceAll('\n', ' ')}`)));
        }
    }
    assert.deepEqual(wrong, []);
});
step('no page had a fault', async () => {
    assert.deepEqual(page.faults.filter((fault) => !/status of 4\d\d/.test(fault)), []); // a refused call is noted by the browser, too
    await browser.close();
    server.end();
});
run();
