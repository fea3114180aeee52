using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Scheduling;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Manager.Dispatch.Autoscaling;

/// <summary>
/// The autoscaled services of one term, each with its history and the time of its next plan. A service is planned soon after its record or
/// its load has changed, and otherwise seldom. It has no clock: callers pass the time.
/// </summary>
internal sealed class AutoscaleQueue
{
    /// <summary>Plans are due at multiples of this time: many reports then cause one plan, and many plans one entry.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(500);

    private readonly LoadTable loads = new();
    private readonly Dictionary<ServiceId, Entry> entries = [];
    private readonly WakeTimes<Entry> due = new();
    private BTreeMap<ServiceId, Service> known = BTreeMap<ServiceId, Service>.Empty;
    private BTreeMap<ServiceIndex.NameKey, Service> dependents = BTreeMap<ServiceIndex.NameKey, Service>.Empty;

    internal DateTimeOffset? WakeAt => due.Next;

    internal void Add(ClusterState state, NodeId node, LoadReport load, DateTimeOffset now)
    {
        Follow(state, now);
        foreach (var id in loads.Add(state, node, load, now))
        {
            if (entries.TryGetValue(id, out var entry))
                due.Set(entry, NextTick(now));
        }

        foreach (var route in load.Routes)
        {
            if (route is not { ServiceId.Value: not null } || !entries.TryGetValue(route.ServiceId, out var entry))
                continue;
            entry.LastRequest = now;
            if (ReplicaCount.For(known[entry.Id]) == 0)
                due.Set(entry, now); // a client waits
        }
    }

    /// <summary>Plans the services that are due. A command that is lost is planned again at the next tick.</summary>
    internal ImmutableArray<SetAutoscaleStatus> Plan(ClusterState state, DateTimeOffset now, SampleTiming timing)
    {
        Follow(state, now);
        if (due.Next is not { } next || next > now)
            return [];
        loads.RemoveOlderThan(now - timing.MaxAge);
        var commands = ImmutableArray.CreateBuilder<SetAutoscaleStatus>();
        var (missingProxy, free) = (loads.FindMissingProxy(state), TaskLimit.Wanted(state) - TaskAdmission.Asked(state));
        var quotas = new QuotaHeadroom(state, now);
        while (due.TakeDue(now) is { } entry)
        {
            if (entries.GetValueOrDefault(entry.Id) != entry || entry.Config is not { } config)
                continue;
            var context = new AutoscaleContext(state, known[entry.Id], config, loads, now)
            {
                Timing = timing, MissingProxy = missingProxy, LastRequest = entry.LastRequest, FreeTasks = free,
                Quota = quotas.Find(known[entry.Id]),
            };
            due.Set(entry, NextTick(now + AutoscalePlan.Interval)); // also if the plan throws
            var step = AutoscalePlan.Plan(context, entry.History);
            entry.History = step.History;
            due.Set(entry, NextTick(step.Command is null ? step.WakeAt : now));
            if (step.Command is not { } command)
                continue;
            free -= Math.Max(0, (long)command.Replicas - (long)context.Replicas);
            if (context.Quota is not null && command.Replicas > context.Replicas)
            {
                quotas.Take(context.Service, (long)(command.Replicas - Math.Max(1, context.Replicas)));
                command = command with { Verdict = new(state.Index, null) };
            }

            commands.Add(command);
        }

        return commands.ToImmutable();
    }

    private void Follow(ClusterState state, DateTimeOffset now)
    {
        foreach (var (id, before, service) in state.ServiceIndex.Autoscaled.ChangesSince(known))
        {
            if (service is null)
            {
                entries.Remove(id);
                continue;
            }

            var entry = entries[id] = entries.GetValueOrDefault(id) ?? new(id);
            if (!ReferenceEquals(before?.Spec, service.Spec))
                entry.Config = AutoscaleOptions.Effective(service.Spec);
            due.Set(entry, NextTick(now));
        }

        // A dependent that is new or starts a run has its tasks by the next tick. One that has left zero has a client that waits.
        foreach (var (need, _, dependent) in state.ServiceIndex.ByDependency.ChangesSince(dependents))
        {
            if (state.ServiceIndex.Named(need.Name) is { AutoscaleStatus.Replicas: 0 } idle && entries.TryGetValue(idle.Id, out var entry))
                due.Set(entry, dependent?.AutoscaleStatus is null ? NextTick(now) : now);
        }

        (known, dependents) = (state.ServiceIndex.Autoscaled, state.ServiceIndex.ByDependency);
    }

    private static DateTimeOffset NextTick(DateTimeOffset time) => time.AddTicks(Tick.Ticks - (time.UtcTicks % Tick.Ticks));

    private sealed class Entry(ServiceId id)
    {
        internal ServiceId Id => id;
        internal AutoscaleConfig? Config { get; set; }
        internal AutoscaleHistory History { get; set; } = AutoscaleHistory.Empty;
        internal DateTimeOffset? LastRequest { get; set; }
    }
}
