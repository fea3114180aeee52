// node page.js SOCKET opens the dashboard of that daemon. Each line of its input has a folder and steps, with tabs between them. It takes
// the steps, and prints a line with their seconds, or with the failure.
const fs = require('node:fs');
const path = require('node:path');
const readline = require('node:readline');
const { dashboard, launch, open } = require('../../acceptance/Dashboard/Scripts/browser.js');

const timeout = 15_000;
const pollInterval = 20;

/** Playwright's own waits look up to half a second apart. */
const see = (page, text, selector) => page.waitForFunction(
    ([wanted, where]) => [...globalThis.document.querySelectorAll(where)].some(element => element.textContent.includes(wanted)),
    [text, selector], { polling: pollInterval });

const button = (within, name) => within.getByRole('button', { name, exact: true }).first();

function listSteps(page, origin, folder) {
    const [dialog, editor] = [page.getByRole('dialog'), page.getByRole('textbox', { name: 'Stack file', exact: true })];
    return {
        open: address => page.goto(origin + address),
        see: text => see(page, text, 'main'),
        line: text => see(page, text, '[role=log]'),
        done: text => see(page, text, 'body'),
        click: name => button(page, name).click(),
        follow: name => page.getByRole('link', { name, exact: true }).first().click(),
        name: stack => page.getByLabel('Stack name').fill(stack),
        paste: file => editor.fill(fs.readFileSync(path.join(folder, file), 'utf8')),
        restore: () => page.getByRole('button', { name: /^Restore / }).first().click(),
        type: name => dialog.getByLabel(`Type ${name} to confirm`).fill(name),
        confirm: name => button(dialog, name).click(),
    };
}

async function take(page, origin, [folder, ...steps]) {
    const known = listSteps(page, origin, folder);
    let began = performance.now();
    for (const step of steps) {
        const [verb, ...words] = step.split(' ');
        if (verb === 'start')
            began = performance.now();
        else
            await known[verb](words.join(' '));
    }
    return (performance.now() - began) / 1000;
}

const describe = async (page, failure) => JSON.stringify(`${failure.message} The page shows: ${await page.locator('body').innerText()}`);

async function main(socket) {
    const [server, browser] = [await dashboard(socket), await launch()];
    try {
        const page = await open(browser, server.address);
        page.setDefaultTimeout(timeout);
        await see(page, 'host1', 'main');
        for await (const line of readline.createInterface({ input: process.stdin })) {
            const result = await take(page, new URL(server.address).origin, line.split('\t')).catch(failure => describe(page, failure));
            await page.goto('about:blank'); // an open page would poll during the other rows
            console.log(result);
        }
    } finally {
        await browser.close();
        server.end();
    }
}

main(process.argv[2]);
