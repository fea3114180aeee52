// The range of an autoscaled service, its problem, and the latest decisions with their reasons.
import { h } from '../lib/view.js';
import { capitalized, count, memory } from '../lib/words.js';
import { facts } from './facts.js';
import { card } from './layout.js';
import { time } from './time.js';

/** The options as text, from the service's own setting or else from its labels. */
function optionsOf({ Orch: { Autoscale: own } = {}, Labels: labels = {} }) {
    const label = key => labels[`orch.autoscale.${key}`];
    return own ? {
        min: own.Min, max: own.Max, cpu: own.Cpu && `${own.Cpu}%`, requests: own.Requests,
        memory: own.MemoryBytes ? memory(own.MemoryBytes) : own.Memory && `${own.Memory}%`, metric: own.Metric?.Target,
    } : {
        min: label('min'), max: label('max'), cpu: label('cpu'), requests: label('requests')?.replace('/s', ''), memory: label('memory'),
        metric: label('metric.target'),
    };
}

export function autoscaling({ Spec: spec, AutoscaleStatus: status }) {
    if (!status)
        return null;
    const options = optionsOf(spec);
    const targets = [
        options.cpu && `${options.cpu} CPU`, options.memory && `${options.memory} memory`,
        options.requests && `${options.requests} requests per second`, options.metric && `${options.metric} of the metric`,
    ];
    const decisions = [...status.Decisions ?? []].reverse().map(({ At: at, From: from, To: to, Reason: reason }) =>
        h('div', `From ${from} to ${to} `, time(at), `: ${reason}`));
    return card('Autoscaling', null, facts([
        ['Current', `${count(status.Replicas, 'replica')}, between ${options.min ?? 1} and ${options.max}`],
        ['Target per replica', targets.filter(Boolean).join(', ')],
        ['Schedule', (spec.Orch?.Autoscale?.Schedule ?? []).map(({ From: from, To: to, Min: min, Zone: zone }) =>
            h('div', `At least ${min} from "${from}" to "${to}" (${zone ?? 'UTC'})`))],
        ['Problem', status.Problem && capitalized(status.Problem)],
        ['Scaling events', decisions],
    ]));
}
