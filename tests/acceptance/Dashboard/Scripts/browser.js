// Starts "orch dashboard" and opens it in the machine's chromium.
const { spawn } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');
const { chromium } = require('playwright-core');

const program = (process.env.PATH ?? '').split(':').map((folder) => path.join(folder, 'chromium')).find(fs.existsSync);

/** The address that the command prints, and a function that ends it. */
exports.dashboard = async (host, ...flags) => {
    const command = spawn(process.env.ORCH, ['-H', `unix://${host}`, 'dashboard', ...flags], { stdio: ['ignore', 'pipe', 'inherit'] });
    let text = '';
    for await (const piece of command.stdout) {
        text += piece;
        const address = text.match(/https?:\/\/\S+/)?.[0];
        if (address) return { address, end: () => command.kill() };
    }
    throw new Error(`orch dashboard ended: ${text}`);
};

exports.launch = (...flags) => chromium.launch({
    executablePath: program,
    args: ['--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync', ...flags],
});

/** Follows a link of the navigation. The former page stays until the new one has loaded, and may have elements of the same names. */
exports.navigate = async (page, name) => {
    await page.getByRole('navigation').getByRole('link', { name, exact: true }).click();
    await page.getByRole('heading', { level: 1, name }).waitFor();
};

/** A picture of the whole page. The browser draws only what is in sight, so the window becomes as high as the page. */
exports.picture = async (page, file) => {
    const size = page.viewportSize();
    const height = await page.evaluate(() => document.documentElement.scrollHeight);
    await page.setViewportSize({ ...size, height: Math.max(size.height, height) });
    await page.waitForTimeout(200); // the page draws again
    await page.screenshot({ path: file, fullPage: true });
    await page.setViewportSize(size);
};

/** A page that notes its errors: a page without faults has none. */
exports.open = async (browser, address, options = {}) => {
    const page = await (await browser.newContext({ viewport: { width: 1360, height: 850 }, ...options })).newPage();
    page.faults = [];
    page.on('pageerror', (fault) => page.faults.push(fault.stack));
    page.on('console', (line) => line.type() === 'error' && page.faults.push(line.text()));
    await page.goto(address);
    return page;
};
