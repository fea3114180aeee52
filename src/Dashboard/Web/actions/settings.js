// Changes of the single settings that make tasks fail. All others are changed in the stack file.
import { joinWords, splitWords } from '../lib/shell.js';
import { h } from '../lib/view.js';
import { pathOrPort } from '../parts/addresses.js';
import { field } from '../parts/dialog.js';
import { askToUpdate } from './service.js';

const mebibyte = 2 ** 20;

/** The flag of "orch service update", the label, the members of the spec, and the size of the field's unit. */
const resourceFields = [
    ['limit-memory', 'Memory limit (MiB)', 'Limits', 'MemoryBytes', mebibyte], ['limit-cpu', 'CPU limit', 'Limits', 'NanoCPUs', 1e9],
    ['reserve-memory', 'Memory reservation (MiB)', 'Reservations', 'MemoryBytes', mebibyte],
    ['reserve-cpu', 'CPU reservation', 'Reservations', 'NanoCPUs', 1e9],
];

export function setResources(service) {
    const present = ([, , kind, member, unit]) => (service.Spec.TaskTemplate.Resources?.[kind]?.[member] ?? 0) / unit;
    const changedFields = values => resourceFields.filter(row => Number(values[row[0]]) !== present(row));
    askToUpdate(service, {
        title: `Change the resources of ${service.Spec.Name}`, text: 'The values apply per task. Leave a field empty to unset it.',
        fields: () => h('div.pairs',
            resourceFields.map(row => field(row[1], row[0], present(row) || '', { type: 'number', min: 0, step: 'any' }))),
        flags: values => changedFields(values)
            .flatMap(([flag, , , , unit]) => [`--${flag}`, Number(values[flag]) + (unit === mebibyte ? 'M' : '')]),
        change: (spec, values) => {
            for (const [flag, , kind, member, unit] of changedFields(values))
                ((spec.TaskTemplate.Resources ??= {})[kind] ??= {})[member] = Math.round(values[flag] * unit);
        },
    });
}

export function setConstraints(service) {
    const present = service.Spec.TaskTemplate.Placement?.Constraints ?? [];
    const wanted = values => values.constraints.split('\n').map(line => line.trim()).filter(Boolean);
    const missing = (some, from, flag) => some.filter(one => !from.includes(one)).flatMap(one => [flag, one]);
    askToUpdate(service, {
        title: `Change the constraints of ${service.Spec.Name}`,
        fields: () => h('label', 'Constraints, one per line', h('textarea', {
            name: 'constraints', rows: 4, defaultValue: present.join('\n'), spellcheck: 'false', placeholder: 'node.labels.disk == ssd',
        })),
        flags: values => [...missing(present, wanted(values), '--constraint-rm'), ...missing(wanted(values), present, '--constraint-add')],
        change: (spec, values) => (spec.TaskTemplate.Placement ??= {}).Constraints = wanted(values),
    });
}

export const setCommand = service => askToUpdate(service, {
    title: `Change the command of ${service.Spec.Name}`, text: 'Leave the field empty to use the image’s default command.',
    fields: () => h('label', 'Command', h('textarea', {
        name: 'command', rows: 3, defaultValue: joinWords(service.Spec.TaskTemplate.ContainerSpec.Args ?? []), spellcheck: 'false',
    })),
    flags: values => ['--args', values.command],
    change: (spec, values) => spec.TaskTemplate.ContainerSpec.Args = splitWords(values.command.replaceAll('\r\n', '\n')),
});

export const setVariable = service => askToUpdate(service, {
    title: `Set an environment variable for ${service.Spec.Name}`,
    fields: () => [field('Name', 'variable', '', { required: true, pattern: '[^=\\s]+' }), field('Value', 'value', '')],
    flags: ({ variable, value }) => ['--env-add', `${variable || 'NAME'}=${value}`],
    change: ({ TaskTemplate: { ContainerSpec: container } }, { variable, value }) =>
        container.Env = [...(container.Env ?? []).filter(one => one.split('=')[0] !== variable), `${variable}=${value}`],
});

/** A health check's test as a line for a shell; '' if it is turned off or the image's. */
export const testText = ([kind, ...words] = []) => kind === 'CMD' ? joinWords(words) : words.join(' ');

export const setHealthCheck = service => askToUpdate(service, {
    title: `Change the health check of ${service.Spec.Name}`,
    text: 'The command runs in a shell in the container. Leave the field empty to disable the health check.',
    fields: () => field('Command', 'test', testText(service.Spec.TaskTemplate.ContainerSpec.Healthcheck?.Test)),
    flags: ({ test }) => test.trim() ? ['--health-cmd', test] : ['--no-healthcheck'],
    change: ({ TaskTemplate: { ContainerSpec: container } }, { test }) =>
        container.Healthcheck = test.trim() ? { ...container.Healthcheck, Test: ['CMD-SHELL', test] } : { Test: ['NONE'] },
});

const portField = (label, name, value, required) => field(label, name, value ?? '', { type: 'number', min: 1, max: 65_535, required });

export function setPorts(service) {
    const { Ports: present } = service.Spec.EndpointSpec;
    const wanted = values => present.map((port, i) =>
        ({ ...port, PublishedPort: Number(values[`published${i}`]) || undefined, TargetPort: Number(values[`target${i}`]) }));
    const text = port => [
        port.PublishedPort && `published=${port.PublishedPort}`, `target=${port.TargetPort}`, `protocol=${port.Protocol ?? 'tcp'}`,
        `mode=${port.PublishMode ?? 'ingress'}`, port.HostIp && `host_ip=${port.HostIp}`,
        ...(port.Allow ?? []).map(entry => `allow=${entry}`),
    ].filter(Boolean).join(',');
    askToUpdate(service, {
        title: `Change the ports of ${service.Spec.Name}`,
        fields: () => h('div.pairs', present.map((port, i) => [
            portField('Published port', `published${i}`, port.PublishedPort, false),
            portField('Container port', `target${i}`, port.TargetPort, true),
        ])),
        flags: values => wanted(values).flatMap((port, i) => text(port) === text(present[i]) ? []
            : ['--publish-rm', `${present[i].TargetPort}/${port.Protocol ?? 'tcp'}`, '--publish-add', text(port)]),
        change: (spec, values) => spec.EndpointSpec.Ports = wanted(values),
    });
}

export const setRoutePort = (service, old) => askToUpdate(service, {
    title: `Set the port of ${old.Host}${pathOrPort(old)}`,
    fields: () => portField('Container port', 'port', old.Port, true),
    same: null, // --route-add replaces a route, and would need all its options
    change: (spec, values) => {
        const route = spec.Orch?.Routes?.find(one =>
            one.Host === old.Host && pathOrPort(one) === pathOrPort(old) && one.Match === old.Match);
        if (!route)
            throw new Error('This route is defined by a service label. Change the label instead.');
        route.Port = Number(values.port);
    },
});
