// Reads and extends the texts of a deploy: a stack file, and the address of a watched branch.

const scalar = text => /^[a-z][\w.-]*$/i.test(text) && !/^(null|true|false)$/i.test(text) ? text : JSON.stringify(text);

/**
 * The file with a route. A further YAML document is merged like a second file. So the user's own lines stay as they are, whatever their
 * style, and no service that shares them by an anchor gets the route too.
 */
export const withRoute = (text, service, host) =>
    `${text.trimEnd()}\n---\nservices:\n  ${scalar(service)}:\n    x-orch:\n      routes: [${scalar(host)}]\n`;

/** URL#BRANCH:FOLDER. An address that has its own "#" stays as it is, unless a field says more. */
export const gitSource = (url, branch, folder) =>
    branch || folder ? `${url.replace(/#.*/s, '')}#${branch}${folder && `:${folder}`}` : url;

/** The reverse of gitSource(). */
export function gitParts(source) {
    const [, url, branch = '', folder = ''] = /^([^#]*)(?:#([^:]*)(?::(.*))?)?$/s.exec(source);
    return { url, branch, folder };
}
