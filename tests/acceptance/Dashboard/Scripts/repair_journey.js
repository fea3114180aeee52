// The buttons that change nodes, volumes, routes and updates, and the login, against a lab of one manager and two workers.
// LAB_ROOT and LAB_NAME name the lab, and ORCH_HOST its manager.
const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const fs = require('node:fs');
const { promisify } = require('node:util');
const { eventually, step, run } = require('../../../integration/Clients/Scripts/steps.js');
const { dashboard, launch, open, picture } = require('./browser.js');

const { LAB_ROOT: root, LAB_NAME: labName, ORCH: program, ORCH_HOST: address, SHOTS: shots } = process.env;
const folder = fs.mkdtempSync(`${root}/files-`);
const password = 'a long password';
const markup = '<img src=x onerror=document.title=1> & "quotes"';
const timeout = 90_000;
let browser, server, page, dialog;

const execute = async (file, words) => (await promisify(execFile)(file, words, { cwd: folder })).stdout.trim();
const orch = (...words) => execute(program, words);
const lab = (verb, ...words) => orch('lab', verb, '--root', root, '--name', labName, ...words);
const prints = (pattern, ...words) => eventually(`${words.join(' ')} prints ${pattern}`,
    async () => pattern.test(await orch(...words).catch(failure => failure.stderr)), timeout);
const nodeOf = service => ['service', 'ps', '--filter', 'desired-state=running', '--format', '{{.Node}} {{.CurrentState}}', service];

/** Deploys one service named app, as JSON. */
function deploy(stack, service, rest = {}) {
    const app = { image: 'busybox:latest', command: 'sleep 1d', stop_signal: 'KILL', ...service };
    fs.writeFileSync(`${folder}/stack.yml`, JSON.stringify({ services: { app }, ...rest }));
    return orch('stack', 'deploy', '--detach', '-c', 'stack.yml', stack);
}

const visit = path => page.goto(new URL(path, server.address).href);
const button = (name, within = page) => within.getByRole('button', { name, exact: true });
const problem = title => page.getByRole('list', { name: 'Problems' }).getByRole('listitem').filter({ hasText: title });
const shoot = name => picture(page, `${shots}/repair-${name}.png`);

async function confirm(action, name) {
    await shoot(name);
    await button(action, dialog).click();
    await dialog.waitFor({ state: 'detached' }).catch(async () => assert.fail(await dialog.innerText()));
}

async function logIn(secret) {
    await page.getByLabel('Your token, or the password').fill(secret);
    await button('Log in').click();
}

async function openNode(name) {
    await visit('/nodes');
    await page.getByRole('link', { name, exact: true }).first().click();
}

/** A certificate for 90 days, of which `days` are left. Only "openssl ca" takes a start in the past. */
async function createCertificate(days) {
    const date = offset => `${new Date(Date.now() + offset * 86_400_000).toISOString().replace(/\D/g, '').slice(0, 14)}Z`;
    fs.writeFileSync(`${folder}/issued`, '');
    fs.writeFileSync(`${folder}/ca.cnf`,
        '[ca]\ndatabase = issued\nrand_serial = yes\npolicy = names\ncopy_extensions = copy\n[names]\ncommonName = supplied\n');
    await execute('openssl', ['req', '-new', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-noenc',
        '-subj', '/CN=shop.example', '-addext', 'subjectAltName=DNS:shop.example', '-keyout', 'key.pem', '-out', 'request.pem']);
    await execute('openssl', ['ca', '-batch', '-config', 'ca.cnf', '-name', 'ca', '-selfsign', '-keyfile', 'key.pem', '-md', 'sha256',
        '-startdate', date(days - 90), '-enddate', date(days), '-notext', '-outdir', '.', '-in', 'request.pem', '-out', 'chain.pem']);
    return ['chain.pem', 'key.pem'].map(file => fs.readFileSync(`${folder}/${file}`, 'utf8')).join('');
}

step('the login page refuses a wrong password, and leads to the page that was asked for', async () => {
    fs.writeFileSync(`${folder}/password`, password);
    browser = await launch();
    server = await dashboard(address.replace('unix://', ''), '--password-file', `${folder}/password`);
    page = await open(browser, new URL('/nodes', server.address).href);
    page.setDefaultTimeout(timeout);
    dialog = page.getByRole('dialog');
    await logIn('another password');
    await page.getByRole('alert').getByText('Incorrect password').waitFor();
    await shoot('login');
    await page.waitForTimeout(1100); // the delay after a wrong password
    await logIn(password);
    await page.getByRole('heading', { name: 'Nodes' }).waitFor();
});
step('a node gets a label, whose markup stays text', async () => {
    await openNode('host2');
    await button('Add a label').click();
    await dialog.getByRole('textbox', { name: 'Name' }).fill('note');
    await dialog.getByRole('textbox', { name: 'Value' }).fill(markup);
    await confirm('Add label', 'label');
    await page.getByRole('definition').getByText(markup).waitFor();
    assert.equal(await orch('node', 'inspect', '--format', '{{.Spec.Labels.note}}', 'host2'), markup);
});
step('a service that no node fits gets other constraints', async () => {
    await deploy('picky', { deploy: { placement: { constraints: ['node.labels.disk == ssd'] } } });
    await visit('/');
    await button('Change constraints', problem('picky_app')).first().click();
    await dialog.getByRole('textbox').fill('disk is ssd');
    await button('Update', dialog).click();
    await dialog.getByRole('alert').getByText('disk is ssd').waitFor(); // fails if the reason is shown twice
    await shoot('constraints-refused');
    await dialog.getByRole('textbox').fill('node.hostname == host2\n\nnode.role == worker');
    await confirm('Update', 'constraints');
    await prints(/^host2 Running/, ...nodeOf('picky_app'));
});
step('a program that lacks a variable says so in its problem, and gets it', async () => {
    await deploy('needy', { command: ['sh', '-c', '[ -n "$$MOTTO" ] || { echo no motto; exit 3; }; echo "$$MOTTO"; sleep 1d'] });
    await problem('needy_app').getByText('no motto', { exact: true }).first().waitFor();
    await button('Set a variable', problem('needy_app')).first().click();
    await dialog.getByRole('textbox', { name: 'Name' }).fill('MOTTO');
    await dialog.getByRole('textbox', { name: 'Value' }).fill(markup);
    await confirm('Update', 'variable');
    await page.getByRole('heading', { name: 'No problems, but the cluster depends on' }).waitFor();
});
step('a log shows the lines between two times', async () => {
    await visit('/services/needy_app?show=logs');
    const line = page.getByRole('log').getByText(markup);
    await line.waitFor();
    await chooseRange(-120, -60);
    await page.getByText('No log lines.').waitFor();
    await chooseRange(-60, 2);
    await line.waitFor();
    await shoot('between');
});
step('an update is paused and resumed', async () => {
    const service = { deploy: { replicas: 3, update_config: { delay: '6s', monitor: '1s' } } };
    await deploy('slow', { ...service, environment: { STEP: '1' } });
    await visit('/services/slow_app');
    await page.getByText('3 running', { exact: true }).waitFor();
    await deploy('slow', { ...service, environment: { STEP: '2' } });
    await button('Pause').click();
    await prints(/^paused/, 'service', 'inspect', '--format', '{{.UpdateStatus.State}}', 'slow_app');
    await button('Resume').waitFor();
    await shoot('paused');
    await button('Resume').click();
    await prints(/^completed/, 'service', 'inspect', '--format', '{{.UpdateStatus.State}}', 'slow_app');
});
step('a stack is rolled back', async () => {
    await visit('/stacks/slow?show=versions');
    await button('Roll back to version 1').click();
    await dialog.getByText('STEP').waitFor();
    await confirm('Roll back', 'stack-rollback');
    await prints(/STEP=1/, 'service', 'inspect', '--format', '{{.Spec.TaskTemplate.ContainerSpec.Env}}', 'slow_app');
    await page.getByText(/Rolled back to version 1/).waitFor();
    await orch('stack', 'rm', 'slow', 'needy');
});
step('a route to the wrong port gets the right one', async () => {
    fs.writeFileSync(`${folder}/site.pem`, await createCertificate(3));
    await deploy('shop', {
        command: 'httpd -f -p 8080 -h /etc', 'x-orch': { routes: [{ host: 'shop.example', port: 80, certificate: 'site' }] },
    }, { secrets: { site: { file: 'site.pem' } } });
    await visit('/');
    await button('Set the port').first().click(); // the service and its route may both have it
    await dialog.getByRole('spinbutton').fill('8080');
    await confirm('Update', 'port');
    await eventually('the route answers', () => lab('exec', 'switch', '--', 'curl', '-fsk', '--noproxy', '*', '--max-time', '5',
        '--resolve', 'shop.example:443:192.168.200.11', 'https://shop.example/hostname').catch(() => false), timeout);
});
step('an access log shows the requests between two times', async () => {
    await visit('/routes/shop.example');
    await chooseRange(-120, -60);
    await page.getByText('No log lines.').waitFor();
    await chooseRange(-60, 2);
    await page.getByRole('log').getByText(/200 +GET +\/hostname/).waitFor();
});
step('a certificate that ends soon is replaced, and other text is refused', async () => {
    await button('Replace certificate').click();
    await dialog.getByRole('textbox').fill('no certificate');
    await button('Replace', dialog).click();
    await dialog.getByRole('alert').waitFor();
    await shoot('certificate-refused');
    await dialog.getByRole('textbox').fill(await createCertificate(89));
    await confirm('Replace', 'certificate');
    await problem('certificate').waitFor({ state: 'detached' });
});
step('a volume moves with its data', async () => {
    await deploy('db', { volumes: ['data:/data'], deploy: { placement: { constraints: ['node.role == worker'] } } },
        { volumes: { data: {} } });
    await prints(/Running/, ...nodeOf('db_app'));
    await orch('exec', 'db_app', 'sh', '-c', 'echo kept >/data/row');
    const other = (await orch(...nodeOf('db_app'))).startsWith('host2') ? 'host3' : 'host2';
    await visit('/volumes/db_data');
    await button('Move').click();
    await dialog.getByRole('combobox').selectOption({ label: other });
    await confirm('Move', 'move');
    await prints(new RegExp(`^${other} Running`), ...nodeOf('db_app'));
    await prints(/^kept$/, 'exec', 'db_app', 'cat', '/data/row');
});
step('a drained node gives its task away, and is activated again', async () => {
    const [name] = (await orch(...nodeOf('db_app'))).split(' ');
    await openNode(name);
    await button('Drain').click();
    await dialog.getByText('volume db_data would be copied').waitFor();
    await confirm('Drain', 'drain');
    await prints(new RegExp(`^(?!${name})host. Running`), ...nodeOf('db_app'));
    await shoot('drained');
    await button('Activate').click();
    await prints(/^active$/, 'node', 'inspect', '--format', '{{.Spec.Availability}}', name);
});
step('the volume of a lost node is abandoned', async () => {
    await orch('stack', 'rm', 'picky');
    const [name] = (await orch(...nodeOf('db_app'))).split(' ');
    await lab('stop', name);
    await visit('/');
    const lost = page.getByRole('list', { name: 'Problems' }).getByRole('listitem').filter({ hasText: `${name} is down` });
    const volume = lost.getByRole('listitem').filter({ hasText: 'db_data is not available' }).getByRole('link', { name: 'Show volume' });
    await volume.waitFor();
    assert.deepEqual(await lost.locator('.actions > *').allTextContents(), ['Show node']);
    await shoot('lost');
    await volume.click();
    const abandon = button('Abandon', problem('db_data is not available'));
    await abandon.click();
    assert.ok(await button('Abandon', dialog).isDisabled());
    await dialog.getByRole('textbox').fill('db_data');
    await confirm('Abandon', 'abandon');
    await prints(new RegExp(`^(?!${name})host. Running`), ...nodeOf('db_app'));
    await prints(/No such file/, 'exec', 'db_app', 'cat', '/data/row');
});
step('a backup of the cluster that fails is made on request, and its problem ends', async () => {
    await visit('/');
    fs.writeFileSync(`${folder}/backups`, 'a file where the repository should be');
    await orch('secret', 'create', 'backup_password', 'password');
    await orch('swarm', 'update', '--backup-to', `${folder}/backups`, '--backup-password', 'backup_password',
        '--backup-schedule', '@daily');
    await button('Back up now', problem('cannot back up')).click();
    await button('Back up', dialog).click();
    await dialog.getByRole('alert').waitFor();
    fs.rmSync(`${folder}/backups`);
    await confirm('Back up', 'backup');
    await problem('cannot back up').waitFor({ state: 'detached', timeout: 20_000 });
});
step('a logout leads to the login page, also in another tab', async () => {
    const other = await page.context().newPage();
    await other.goto(page.url());
    await other.getByRole('link', { name: 'host1', exact: true }).first().waitFor();
    await button('Log out').click();
    for (const tab of [page, other])
        await tab.getByRole('heading', { name: 'Log in' }).waitFor({ timeout: 20_000 });
    await other.close();
});
step('a token logs in with its role, until its user expires', async () => {
    await logIn(await orch('user', 'create', 'eve', '--role', 'viewer'));
    await page.getByText('eve · viewer').waitFor();
    await page.getByRole('link', { name: 'host1', exact: true }).first().waitFor();
    await orch('user', 'update', 'eve', '--expires', '3s');
    await page.getByRole('heading', { name: 'Log in' }).waitFor({ timeout: 20_000 });
});
step('no page had a fault', async () => {
    server.end();
    await browser.close();
    fs.rmSync(folder, { recursive: true, force: true });
    assert.deepEqual(page.faults.filter(fault => !/status of [45]\d\d|WebSocket connection/.test(fault)), []); // refused calls
});
run();

/** In minutes from now. */
async function chooseRange(from, to) {
    const local = minutes => new Date(Date.now() + (minutes - new Date().getTimezoneOffset()) * 60_000).toISOString().slice(0, 16);
    await page.getByLabel('Range').selectOption({ label: 'Between…' });
    await page.getByLabel('From', { exact: true }).fill(local(from));
    await page.getByLabel('To', { exact: true }).fill(local(to));
}
