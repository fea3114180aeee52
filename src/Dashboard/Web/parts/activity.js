// Recent changes: the user, the objects and their settings.
import { maxObjectsShown } from '../lib/activity.js';
import { live } from '../lib/live.js';
import { servicePath, volumePath } from '../lib/paths.js';
import { describeSetting } from '../lib/versions.js';
import { h } from '../lib/view.js';
import { count } from '../lib/words.js';
import { values } from './difference.js';
import { dotted, errorNote, nodeLink } from './layout.js';
import { time } from './time.js';

const verbs = {
    create: 'created', update: 'updated', remove: 'removed', move: 'moved', backup: 'backup started', restore: 'restored',
    verify: 'test restore started', deploy: 'deployed', rollback: 'rolled back', push: 'pushed',
    'cancel-restore': 'restore cancelled', abandon: 'abandoned', run: 'run started', rebalance: 'started', 'rebalance-cancel': 'cancelled',
};

/** `activity` is the result of followActivity(). */
export const activityList = ({ value: changes, error }, maxSettings) => [
    errorNote(error),
    changes === null && h('p.empty', 'You do not have access to the audit trail.'),
    changes?.length === 0 && h('p.empty', 'No changes recorded.'),
    changes?.length > 0 && h('ol.activity', changes.map(({ index, at, by, records }) => h('li', { key: index },
        records.slice(0, maxObjectsShown).map(record => describe(record, maxSettings)),
        h('p.soft', dotted(records.length > maxObjectsShown && `and ${records.length - maxObjectsShown} more`,
            by.replace(/^user:/, ''), time(new Date(at).toISOString())))))),
];

function describe({ type, action, id, name, version, isUndone }, maxSettings) {
    const subject = type === 'service' && live.services.has(id) ? h('a', { href: servicePath(name, 'versions') }, name)
        : type === 'node' && live.nodes.has(id) ? nodeLink(id)
        : type === 'volume' && action !== 'remove' ? h('a', { href: volumePath(name) }, name)
        : action.startsWith('rebalance') ? h('b', 'Rebalancing')
        : h('b', type === 'swarm' ? 'Cluster settings' : name);
    const settings = action === 'update' ? (version?.Changes?.[0]?.Settings ?? []).map(describeSetting) : [];
    const verb = version?.Cause === 'rollback' ? 'rolled back' : type === 'node' && action === 'create' ? 'joined'
        : verbs[action] ?? action;
    return [
        h('p', subject, ' ', !['service', 'node', 'swarm'].includes(type) && `${type} `, verb,
            isUndone && [' ', h('span.tag.waits', 'failed and rolled back')]),
        settings.slice(0, maxSettings).map(setting => h('p.setting', h('span.soft', setting.field), ' ', values(setting, true))),
        settings.length > maxSettings && h('p.setting.soft', `and ${count(settings.length - maxSettings, 'other setting')}`),
    ];
}
