// A deploy's messages are written for the terminal. A form has fields in place of its flags.

export const pruneLabel = 'Remove services that are not in the file';

const forms = [
    [/--prune\b/g, `the option “${pruneLabel}”`],
    [/run orch with --.*/g, 'edit the watch'],
    [/with --force\b/g, 'with your confirmation'],
    [/--profile or COMPOSE_PROFILES/g, 'the variable COMPOSE_PROFILES'],
    [/its --profile\b/g, 'its profile in the variable COMPOSE_PROFILES'],
    [/only --pull updates the image/g, 'the image stays as it is'],
    [/with -c, or for a watched branch in/g, 'in'],
    [/specify one with -c, or run the command in a folder/g, 'name one, or choose a folder'],
    [/(?:add --expire \w+|deploy (?:that |it )?with --expire(?: first)?)/g, 'create that preview in a terminal'],
];

/** A message in the words of the form. */
export const forForm = text => forms.reduce((rest, [flag, field]) => rest.replace(flag, field), text.replace(/^WARNING: /, ''));
