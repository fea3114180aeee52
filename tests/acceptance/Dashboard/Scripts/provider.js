// An OpenID Connect provider from npm's oidc-provider. Its login page takes any password, and the name is the account's key.
const { execFileSync } = require('node:child_process');
const { generateKeyPairSync, randomUUID } = require('node:crypto');
const fs = require('node:fs');
const https = require('node:https');

const accounts = {
    ann: { email: 'ann@shop.example', email_verified: true },
    bob: { email: 'bob@shop.example', email_verified: true, groups: ['developers'] },
    kim: { email: 'kim@shop.example', email_verified: true, groups: ['developers', 'support'] },
    unverified: { email: 'ann@shop.example', email_verified: false },
};

/** Writes its certificate to provider.pem in the folder. */
exports.provide = async ({ address, folder, secret, redirectUri }) => {
    const { default: Provider } = await import(require.resolve('oidc-provider'));
    execFileSync('openssl', [
        'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', '-subj', '/CN=provider', '-addext', `subjectAltName=IP:${address}`,
        '-keyout', 'provider.key', '-out', 'provider.pem',
    ], { cwd: folder, stdio: 'ignore' });
    const provider = { issuer: `https://${address}:9443`, hangs: false };
    let handle;

    /** Starts again with only a new key. */
    provider.rotate = () => {
        const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' });
        handle = new Provider(provider.issuer, {
            clients: [{
                client_id: 'orch', client_secret: secret, redirect_uris: [redirectUri],
                grant_types: ['authorization_code', 'urn:ietf:params:oauth:grant-type:device_code'],
            }],
            jwks: { keys: [{ ...key, kid: randomUUID() }] }, cookies: { keys: ['cookies'] }, pkce: { required: () => true },
            claims: { openid: ['sub'], email: ['email', 'email_verified'], profile: ['name'], groups: ['groups'] },
            features: { deviceFlow: { enabled: true } },
            findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...accounts[sub] }) }),
        }).callback();
    };
    provider.rotate();
    const tls = { key: fs.readFileSync(`${folder}/provider.key`), cert: fs.readFileSync(`${folder}/provider.pem`) };
    https.createServer(tls, (request, response) => provider.hangs || handle(request, response)).listen(9443, address);
    return provider;
};

/** Fills in the provider's pages. */
exports.logIn = async (page, name) => {
    await page.locator('[name=login]').fill(name);
    await page.locator('[name=password]').fill('any');
    await page.getByRole('button', { name: 'Sign-in' }).click();
    await page.getByRole('button', { name: 'Continue' }).click();
};
