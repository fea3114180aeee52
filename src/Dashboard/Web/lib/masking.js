// Hides passwords in text. view.js passes every text through mask(), so a page cannot forget it.

export const hidden = '••••••';

// Lengths are bounded, so that a long log line costs linear time.

/** scheme://user:password@host. People leave "@" and "/" in passwords, so the last "@" ends it. Digits before a path are a port. */
const userInfo = /(:\/\/[^\s:/["]{0,256}:)(?!\d{1,5}[/?#,;)'])(?:(?!:\/\/)[^\s"]){1,512}@/g;

/** https://TOKEN@host, as Git hosts and error trackers use it. */
const tokenAsUser = /(https?:\/\/)[\w-]{20,256}@/g;

/** user:password@tcp(host), the address of Go's MySQL driver. */
const dataSource = /(\w:)[^\s":]{1,512}(?=@(?:tcp|unix)\()/g;

/** ?password=…, --token=… and PGPASSWORD=…, unless the value is a reference such as $(cat file), or the placeholder VALUE. */
const parameter = /((?:password|passwd|pwd|secret|token|(?:api|access|secret|account)[_-]?key)=)(?!\$|VALUE\b)[^\s&;"']+/gi;

export function mask(text) {
    const withoutUsers = !text.includes('@') ? text
        : text.replace(userInfo, `$1${hidden}@`).replace(tokenAsUser, `$1${hidden}@`).replace(dataSource, `$1${hidden}`);
    return text.includes('=') ? withoutUsers.replace(parameter, `$1${hidden}`) : withoutUsers;
}

/** The words of SecretNames.cs. */
const secretName = /password|passwd|passphrase|pass|pwd|pw|secret|token|key|salt|credential|auth|private|dsn|webhook/i;

export const isSecretName = name => secretName.test(name);

/** A variable's value: hidden if its name suggests a secret. The path of a mounted secret is not one. */
export const maskVariable = (name, value) =>
    value && secretName.test(name) && !value.startsWith('/run/secrets/') ? hidden : mask(value);

/** A value that only names a variable, such as "${DB_PASSWORD}". A default may be a password. */
const reference = /^["']?\$(?:\w+|\{\w+(?::?\?[^}]*)?\})["']?\s*(?:#.*)?$/;

/** NAME: VALUE or NAME=VALUE between braces or brackets. */
const inlinePair = /([{[,]\s*["']?([\w.-]{1,256})["']?(?:: +|=))("[^"]*"|'[^']*'|(?:\$\{[^}]{0,256}\}|[^,}\]])+)/g;

const isHidden = (name, value) => !reference.test(value) && maskVariable(name, value.replace(/^["']/, '')) === hidden;

const maskInline = line => line.replace(inlinePair, (pair, start, name, value) => isHidden(name, value) ? start + hidden : pair);

/** A stack file, with the variables of each "environment" and of each anchor treated as by maskVariable(). */
export function maskStackFile(text) {
    let environment = -1; // the indentation of the key while its block lasts
    let secret = -1; // the same for a hidden variable, whose value may have several lines
    return text.split('\n').flatMap(line => {
        const indent = line.search(/\S/);
        if (secret >= 0 && (indent > secret || indent < 0))
            return [];
        secret = -1;
        if (indent >= 0 && indent <= environment && !/^\s*- /.test(line))
            environment = -1;
        if (environment < 0 && /^\s*(?:environment:\s*(?:[{[]\s*)?|[\w.-]+: +&\S+\s*)(?:#.*)?$/.test(line))
            environment = indent;
        const [, start, name, value] = /^(\s*(?:- )?["']?([\w.-]+)["']?(?:: +|=))(.+)$/.exec(line) ?? [];
        if (environment < 0 || !name || !isHidden(name, value))
            return mask(/environment"?:|: +&/.test(line) ? maskInline(line) : line);
        secret = indent;
        return start + hidden;
    }).join('\n');
}
