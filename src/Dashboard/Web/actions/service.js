// The everyday changes of a service.
import { get, post, remove } from '../lib/api.js';
import { consenting } from '../lib/consent.js';
import { go } from '../lib/navigation.js';
import { quote } from '../lib/shell.js';
import { stackOf } from '../lib/stacks.js';
import { count, image } from '../lib/words.js';
import { act, ask, field } from '../parts/dialog.js';

/** Posts a changed copy of the spec. The manager refuses it if the service has changed since it was read. */
async function update(service, change, consent) {
    const now = await get(`/services/${service.ID}`);
    change(now.Spec);
    await post(`/services/${service.ID}/update`, now.Spec, { query: { version: now.Version.Index, ...consent } });
}

/** Asks as ask() does, then calls change(spec, values). `flags(values)` are the words of "orch service update" that do the same. */
export function askToUpdate(service, { flags, change, ...question }) {
    const { Name: name, Labels: labels } = service.Spec;
    const consent = consenting();
    ask({
        action: 'Update', done: `${name} is being updated`,
        note: stackOf(labels) && `The next deploy of the stack ${stackOf(labels)} resets this to the value in the stack file.`,
        same: values => ['orch service update', ...flags(values).map(quote), quote(name)].join(' '),
        run: values => consent(given => update(service, spec => change(spec, values), given)),
        ...question,
    });
}

export function scale(service) {
    const { Name: name, Mode: mode } = service.Spec;
    askToUpdate(service, {
        title: `Scale ${name}`, action: 'Scale',
        fields: () => field('Replicas', 'replicas', mode.Replicated.Replicas ?? 1,
            { type: 'number', min: 0, max: 100_000, required: true }),
        same: ({ replicas }) => `orch service scale ${quote(name)}=${quote(replicas)}`,
        change: (spec, { replicas }) => spec.Mode.Replicated.Replicas = Number(replicas),
        done: ({ replicas }) => `Scaling ${name} to ${count(Number(replicas), 'replica')}`,
    });
}

export const setImage = service => askToUpdate(service, {
    title: `Change the image of ${service.Spec.Name}`, text: 'Tasks are replaced according to the service’s update settings.',
    fields: () => field('Image', 'image', image(service.Spec.TaskTemplate.ContainerSpec?.Image), { required: true }),
    flags: values => ['--image', values.image.trim()],
    change: (spec, values) => spec.TaskTemplate.ContainerSpec.Image = values.image.trim(),
});

/** A forced update starts no run of a job that has a schedule. */
export const restart = service => service.ScheduleStatus ? runNow(service) : askToUpdate(service, {
    title: `Restart ${service.Spec.Name}?`, text: 'All tasks are replaced according to the update settings.', action: 'Restart',
    note: null, done: `${service.Spec.Name} is restarting`, flags: () => ['--force'],
    change: spec => spec.TaskTemplate.ForceUpdate = (spec.TaskTemplate.ForceUpdate ?? 0) + 1,
});

const control = (verb, outcome) => ({ ID: id, Spec: { Name: name } }) =>
    act(`The update of ${name} ${outcome}`, `orch service ${quote(verb)} ${quote(name)}`, () => post(`/orch/services/${id}/${verb}`));

export const pause = control('pause', 'is paused');
export const resume = control('resume', 'was resumed');
export const promote = control('promote', 'is rolling out to all replicas');

export const runNow = ({ ID: id, Spec: { Name: name } }) => ask({
    title: `Run ${name} now?`, text: 'The job runs once now. Its schedule does not change.', action: 'Run',
    same: `orch service run ${quote(name)}`, done: `A run of ${name} is queued`, run: () => post(`/orch/services/${id}/run`),
});

export function removeService({ ID: id, Spec: { Name: name } }) {
    const consent = consenting();
    ask({
        title: `Remove ${name}?`, text: 'The service’s tasks stop, and their logs are deleted. Volumes are kept.', action: 'Remove', name,
        same: `orch service rm ${quote(name)}`, done: `${name} was removed`,
        run: async () => {
            await consent(query => remove(`/services/${id}`, { query }));
            go('/services');
        },
    });
}
