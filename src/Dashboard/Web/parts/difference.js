// Differences between two versions.
import { questionsOf } from '../lib/consent.js';
import { forForm } from '../lib/flags.js';
import { maskVariable } from '../lib/masking.js';
import { describeSetting } from '../lib/versions.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';

const maxSettings = 5;
const actionWords = { created: 'added', updated: 'changed', removed: 'removed' };

/** Two images without what says nothing: their digests if the names differ, and with `isBrief` a repository that they share. */
function images(both, isBrief) {
    const names = both.map(image => image?.replace(/ \(\w+\)$/, ''));
    const [from, to] = names.map(name => /^(.+):([^:/]+)$/.exec(name ?? ''));
    return names[0] === names[1] ? both : isBrief && from && from[1] === to?.[1] ? [from[2], to[2]] : names;
}

/** The old and the new value of one setting { field, before, after, action }. */
export function values({ field, action, ...setting }, isBrief = false) {
    const both = [setting.before, setting.after];
    const [, variable] = /^environment\.(.*)/s.exec(field) ?? [];
    const [before, after] = field === 'image' ? images(both, isBrief)
        : variable ? both.map(one => one && maskVariable(variable, one)) : both;
    return before === undefined && after === undefined ? h('span.soft', actionWords[action])
        : [before !== undefined && h('del', before), before !== undefined && after !== undefined && ' → ',
            after !== undefined && h('ins', after)];
}

const rows = settings => h('dl.changes', settings.map(setting => h('div', h('dt', setting.field), h('dd', values(setting)))));

/** A long list shows its first settings that have values, and folds the others. */
export function settingList(settings) {
    if (settings.length <= maxSettings)
        return settings.length > 0 && rows(settings);
    const shown = settings.filter(setting => (setting.before ?? setting.after) !== undefined).slice(0, maxSettings - 1);
    const folded = settings.filter(setting => !shown.includes(setting));
    return [
        shown.length > 0 && rows(shown),
        h('details.folded', h('summary', count(folded.length, shown.length > 0 ? 'other setting' : 'setting')), rows(folded)),
    ];
}

/** The `Changes` of a plan or of a version, each with its settings. */
export const changeList = changes =>
    h('ul.changed', changes.map(change => h('li', { key: `${change.Kind} ${change.Name}` },
        h('span.tag', { class: { created: 'runs', removed: 'fails' }[change.Action] ?? 'starts' }, change.Action),
        ` ${change.Kind} `, h('b', change.Name),
        settingList(change.Action === 'updated' ? (change.Settings ?? []).map(describeSetting) : []),
        change.ReplacesTasks && h('p.note', change.StartsAgain ? 'It has exited and will run again.' : 'Its tasks will be replaced.'))));

export const lossList = plan => questionsOf(plan).map(question => h('p.away', forForm(question.text)));
