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
    scale: 'scaled', restart: 'restarted', rotate: 'rotated', pause: 'paused', resume: 'resumed', promote: 'promoted', demote: 'demoted',
    start: 'started', stop: 'stopped', kill: 'killed', build: 'built', login: 'logged in', logout: 'logged out', refuse: 'refused',
    exec: 'ran a command', 'run-command': 'ran a command', forward: 'port forwarded', 'copy-to': 'files copied in',
    'copy-from': 'files copied out', 'env-set': 'variables set', 'env-remove': 'variables removed',
};

/** `activity` is the result of followActivity(). */
export const activityList = ({ value: changes, error }, maxSettings) => [
    errorNote(error),
    changes === null && h('p.empty', 'You do not have access to the audit trail.'),
    changes?.length === 0 && h('p.empty', 'Nothing recorded.'),
    changes?.length > 0 && h('ol.activity', changes.map(({ key, at, by, records }) => h('li', { key },
        records.slice(0, maxObjectsShown).map(record => describe(record, maxSettings)),
        h('p.soft', dotted(records.length > maxObjectsShown && `and ${records.length - maxObjectsShown} more`,
            by.replace(/^user:/, ''), time(new Date(at).toISOString())))))),
];

function describe({ type, action, id, name, command, detail, version, isUndone }, maxSettings) {
    const subject = type === 'service' && live.services.has(id) ? h('a', { href: servicePath(name, 'versions') }, name)
        : type === 'node' && live.nodes.has(id) ? nodeLink(id)
        : type === 'volume' && action !== 'remove' ? h('a', { href: volumePath(name) }, name)
        : action.startsWith('rebalance') ? h('b', 'Rebalancing')
        : h('b', type === 'swarm' ? 'Cluster settings' : name || type);
    const settings = ['update', 'rollback'].includes(action) ? (version?.Changes?.[0]?.Settings ?? []).map(describeSetting) : [];
    const verb = version?.Cause === 'rollback' ? 'rolled back' : type === 'node' && action === 'create' ? 'joined'
        : verbs[action] ?? action;
    return [
        h('p', subject, ' ', name && !['service', 'node', 'swarm', 'api'].includes(type) && `${type} `, verb, detail && `: ${detail}`,
            isUndone && [' ', h('span.tag.waits', 'failed and rolled back')]),
        command && h('p.setting', h('code', command)),
        settings.slice(0, maxSettings).map(setting => h('p.setting', h('span.soft', setting.field), ' ', values(setting, true))),
        settings.length > maxSettings && h('p.setting.soft', `and ${count(settings.length - maxSettings, 'other setting')}`),
    ];
}
