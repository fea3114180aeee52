// The histories of services and stacks, and the plans of changes. The manager names each setting by its key in a stack file.

/** The digest alone tells a newer image of the same name, so some of it stays. */
export const shortDigest = image => image.replace(/@?sha256:([0-9a-f]{8})[0-9a-f]*/, ' ($1)').trim();

/** A setting as { field, before, after, action }. Some have only the action. */
export function describeSetting({ Name: name, Key: key, Action: action, Before: before, After: after }) {
    const isImage = name === 'Image';
    const shown = text => isImage && text ? shortDigest(text) : text;
    return { field: isImage ? 'image' : key ?? name, before: shown(before), after: shown(after), action };
}

/** Whether the version after this one was a rollback, so that this one probably failed. */
export const wasRolledBack = (history, number) => /rollback$/.test(history.find(version => version.Number > number)?.Cause ?? '');
