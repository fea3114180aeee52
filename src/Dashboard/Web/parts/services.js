// A table of services with their states, replicas and usage.
import { shortName, stackOf } from '../lib/stacks.js';
import { rankOf, replicasOf } from '../lib/states.js';
import { h } from '../lib/view.js';
import { image } from '../lib/words.js';
import { addresses } from './addresses.js';
import { serviceLink, stackLink, tag } from './layout.js';
import { table } from './table.js';
import { replicas } from './tile.js';
import { serviceUsageColumns } from './usage.js';

export const imageOf = service => image(service.Spec.TaskTemplate.ContainerSpec?.Image);

/** The visible names of the columns of several brief tables. Each table has them too, for screen readers. */
export const briefHeadings = usage => h('table.compact', { 'aria-hidden': 'true' }, h('thead', h('tr',
    h('th', 'Service'), h('th.word', 'State'), h('th.count', 'Replicas'),
    serviceUsageColumns(usage).map(column => column && h('th.usage.less', column.name)))));

/**
 * `stateOf` is from serviceStates(), and `outdated` from followOutdated(). With `stack` the names are those of its file. A table that
 * `isBrief` keeps the order of its rows, and has only state, replicas and usage.
 */
export function serviceTable(id, services, { stateOf, usage, stack, outdated, isBrief = false, empty = '' }) {
    const sorted = by => !isBrief && by;
    return table(id, services, [
        {
            name: 'Service', by: sorted(service => service.Spec.Name),
            show: service => [
                serviceLink(service.Spec.Name, stack ? shortName(service.Spec.Name, stack) : undefined),
                !isBrief && h('small', imageOf(service), ' ', outdated?.(service)),
            ],
        },
        !isBrief && !stack && {
            name: 'Stack', by: service => stackOf(service.Spec.Labels), show: service => stackLink(stackOf(service.Spec.Labels)),
        },
        { name: 'State', class: 'word', by: sorted(service => rankOf(stateOf(service))), show: service => tag(stateOf(service)) },
        { name: 'Replicas', class: 'count', by: sorted(service => -replicasOf([service])[0]), show: service => replicas([service]) },
        ...serviceUsageColumns(usage, !isBrief).map(column => column && isBrief ? { ...column, class: 'usage less' } : column),
        !isBrief && { name: 'Addresses', show: service => addresses([service], 2) },
    ], { key: service => service.ID, label: stack ? `Services of ${stack}` : 'Services', isCompact: isBrief, empty });
}
