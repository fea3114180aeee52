// The settings of a service, by subject.
import { setCommand, setConstraints, setHealthCheck, setResources, setVariable, testText } from '../actions/settings.js';
import { changed } from '../lib/live.js';
import { maskVariable } from '../lib/masking.js';
import { volumePath } from '../lib/paths.js';
import { mayChange } from '../lib/session.js';
import { joinWords } from '../lib/shell.js';
import { mountsInContainer } from '../lib/storage.js';
import { shortDigest } from '../lib/versions.js';
import { h, unmasked } from '../lib/view.js';
import { count, duration, memory } from '../lib/words.js';
import { facts } from './facts.js';
import { card } from './layout.js';

/** The value that the daemon gives a viewer for every variable. */
const redacted = '(hidden)';

const code = text => text && h('code', text);

const list = (items = [], show) => items.map(item => h('div', show(item)));

/** `revealed` is the set of variables whose passwords the user has asked to see. */
export function settings(service, { revealed, networkName }) {
    const { TaskTemplate: task, UpdateConfig: update = {} } = service.Spec;
    const container = task.ContainerSpec ?? {};
    const edit = (label, run) => mayChange(service) && h('button.quiet', { onclick: () => run(service) }, label);
    return h('div.columns',
        h('div.rows',
            card('Container', edit('Change command', setCommand), facts([
                ['Image', code(shortDigest(container.Image ?? ''))], ['Entrypoint', code(joinWords(container.Command ?? []))],
                ['Command', code(joinWords(container.Args ?? [])) || 'Image default'], ['User', container.User],
                ['Mounts', list(mountsInContainer(container), mount)],
                ['Networks', list(task.Networks, network => networkName(network.Target))],
                ['Secrets', list(container.Secrets, secret => secret.SecretName)],
                ['Configs', list(container.Configs, config => config.ConfigName)],
            ])),
            card('Environment', edit('Set a variable', setVariable),
                container.Env?.length > 0 ? facts(container.Env.map(text => variable(text, revealed)))
                    : h('p.empty', 'No environment variables are set.'))),
        h('div.rows',
            card('Health', edit('Change health check', setHealthCheck), facts([
                ['Health check', check(container.Healthcheck) ?? 'Image default, if any'],
                ['Readiness check', check(container.Orch?.Readiness)],
            ])),
            card('Resources', edit('Change resources', setResources), facts([
                ['Limits', amounts(task.Resources?.Limits)], ['Reservations', amounts(task.Resources?.Reservations)],
            ])),
            card('Placement and updates', edit('Change constraints', setConstraints), facts([
                ['Constraints', task.Placement?.Constraints?.length > 0 ? list(task.Placement.Constraints, code) : 'None'],
                ['With', task.ContainerSpec?.Orch?.Placement?.With?.join(', ')],
                ['Apart from', task.ContainerSpec?.Orch?.Placement?.Apart?.join(', ')],
                ['Parallelism', update.Parallelism === 0 ? 'All' : update.Parallelism ?? 1],
                ['Delay', update.Delay && duration(update.Delay)],
                ['Order', update.Order ?? 'stop-first'], ['On failure', update.FailureAction ?? 'pause'],
                ['Restart policy', task.RestartPolicy?.Condition ?? 'any'],
            ]))));
}

const mount = ({ Type: type, Source: source, Target: target, ReadOnly: isReadOnly, VolumeOptions: options }) => [
    type === 'volume' && source && !source.includes('{{') ? h('a', { href: volumePath(source) }, source)
        : type === 'files' && options?.Labels?.['orch.path'] || source || type,
    ' → ', h('code', target), isReadOnly && ' (read-only)',
];

/** `NAME=VALUE` as a row of facts(). */
export function variable(text, revealed) {
    const [name] = text.split('=', 1);
    const value = text.slice(name.length + 1);
    const [masked, isShown] = [value === redacted ? value : maskVariable(name, value), revealed.has(name)];
    const toggle = () => {
        isShown ? revealed.delete(name) : revealed.add(name);
        changed();
    };
    return [name, [
        h('code', unmasked(isShown ? value : masked)), ' ',
        masked !== value && h('button.quiet', { 'aria-label': `${isShown ? 'Hide' : 'Show'} the value of ${name}`, onclick: toggle },
            isShown ? 'Hide' : 'Show'),
    ]];
}

function check({ Test: test, Interval: interval, Timeout: timeout, Retries: retries, StartPeriod: start } = {}) {
    const timing = [
        interval && `every ${duration(interval)}`, timeout && `timeout ${duration(timeout)}`, retries && count(retries, 'retry', 'retries'),
        start && `start period ${duration(start)}`,
    ];
    return !test?.length ? null : test[0] === 'NONE' ? 'Disabled' : [code(testText(test)), h('small', timing.filter(Boolean).join(', '))];
}

const amounts = ({ NanoCPUs: cpus, MemoryBytes: bytes } = {}) =>
    [cpus && count(cpus / 1e9, 'CPU'), bytes && `${memory(bytes)} of memory`].filter(Boolean).join(', ') || 'None';
