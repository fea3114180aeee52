// The recent changes of the cluster. The audit trail has the user and the object, and a service's history has the settings.
import { get, lines, open } from './api.js';
import { live } from './live.js';
import { poll } from './poll.js';
import { mayReadCluster } from './session.js';

/** A deploy may change hundreds of objects, and each one with details costs a call. */
export const maxObjectsShown = 4;

/**
 * Polls the newest changes: [{ key, at, by, records }]. The records { type, action, id, name, command, detail, version, isUndone } were
 * written together. With `selection`, which returns the query of /orch/audit, the list also has the calls that change nothing.
 */
export function followActivity({ signal }, limit, selection) {
    const histories = new Map();
    const historyOf = async id => {
        const index = live.services.get(id)?.SpecVersion?.Index;
        if (!histories.has(id) || histories.get(id).index !== index)
            histories.set(id, { index, versions: await get(`/orch/services/${id}/history`, { signal }).catch(withoutHistory) });
        return histories.get(id).versions;
    };
    return poll(async () => {
        const changes = (await readTrail(signal, selection)).slice(0, limit);
        for (const { at, records } of changes) {
            const services = records.slice(0, maxObjectsShown).filter(record => record.type === 'service' && live.services.has(record.id));
            for (const record of services) {
                const versions = await historyOf(record.id);
                record.version = versions.find(version => Math.abs(Date.parse(version.At) - at) <= 1);
                record.isUndone = versions.find(version => version.Number > record.version?.Number)?.Cause === 'automatic_rollback';
            }
        }
        return changes;
    }, { every: 10_000, signal, isWanted: () => live.isKnown && mayReadCluster() });
}

/** Polls the newest builds of the audit trail: [{ at, by, name }]. */
export const followBuilds = ({ signal }, limit) => poll(async () => {
    const builds = [];
    for await (const { Type, Action, Actor, timeNano } of lines(await open('GET', '/api/orch/audit', { signal })))
        if (Type === 'image' && Action === 'build')
            builds.push({ at: Math.floor(timeNano / 1e6), by: Actor.Attributes.by, name: Actor.Attributes.name });
    return builds.reverse().slice(0, limit);
}, { every: 10_000, signal, isWanted: () => live.isKnown && mayReadCluster() });

/** The service has just been removed, or the role may not read it. */
const withoutHistory = failure => [403, 404].includes(failure.status) ? [] : Promise.reject(failure);

/** An exec, a copy, a build or a refusal changes nothing of the cluster. */
const isCall = ({ Type, Action }) => ['api', 'container', 'image'].includes(Type) || ['forward', 'copy-from'].includes(Action);

async function readTrail(signal, selection) {
    const query = selection?.();
    const changes = new Map();
    for await (const event of lines(await open('GET', '/api/orch/audit', { signal, query }))) {
        const { by, name, command, detail, version } = event.Actor.Attributes;
        if (isCall(event) && !selection)
            continue;
        const key = `${version} ${by} ${event.timeNano}`; // one entry has the calls of several users and times
        if (!changes.has(key))
            changes.set(key, { key, at: Math.floor(event.timeNano / 1e6), by, records: [] });
        const { records } = changes.get(key);
        const record = { type: event.Type, action: event.Action, id: event.Actor.ID, name, command, detail };
        records.splice(record.type === 'service' ? records.filter(one => one.type === 'service').length : records.length, 0, record);
    }
    const isOutdated = JSON.stringify(query) !== JSON.stringify(selection?.());
    return isOutdated ? readTrail(signal, selection) : [...changes.values()].reverse();
}
