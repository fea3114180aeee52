// New data for a secret or a config.
import { put } from '../lib/api.js';
import { consenting } from '../lib/consent.js';
import { quote } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { ask } from '../parts/dialog.js';

/** The text of a field as the API's base64. Browsers send its line breaks as CR LF. */
export const encodeData = text =>
    btoa(Array.from(new TextEncoder().encode(text.replaceAll('\r\n', '\n')), byte => String.fromCharCode(byte)).join(''));

/** `noun` is 'secret' or 'config'. */
export function replaceData(noun, name, text = 'The services that use it are updated.') {
    const consent = consenting();
    ask({
        title: `Replace the ${noun} ${name}`, text, action: 'Replace', isWide: true,
        fields: () => h('label', 'New content',
            h('textarea', { name: 'data', rows: 8, required: true, spellcheck: 'false', autocomplete: 'off' })),
        same: `orch ${quote(noun)} update ${quote(name)} FILE`, done: `The ${noun} ${name} was replaced`,
        run: ({ data }) => consent(query => put(`/orch/${noun}s/${encodeURIComponent(name)}/data`, { Data: encodeData(data) }, { query })),
    });
}

export const replaceCertificate = ({ Certificate: secret, Key: key }) => replaceData('secret', secret, key
    ? `Paste the PEM certificate. It must match the key in the secret ${key}. To change the key, deploy the stack with both files.`
    : 'Paste the certificate and its key in PEM format. The proxies load them without a restart.');
