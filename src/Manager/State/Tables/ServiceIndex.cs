using Orchestrator.Shared.Model;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The indexes of the services. A service that is being removed is in <see cref="Removing"/>, and keeps its addresses.</summary>
internal sealed record ServiceIndex
{
    internal static ServiceIndex Empty { get; } = new();

    internal BTreeMap<ServiceId, Service> Global { get; private init; } = BTreeMap<ServiceId, Service>.Empty;

    internal BTreeMap<ServiceId, Service> Autoscaled { get; private init; } = BTreeMap<ServiceId, Service>.Empty;

    internal BTreeMap<NameKey, Service> ByName { get; private init; } = BTreeMap<NameKey, Service>.Empty;

    /// <summary>Each service under the name of every service that it depends on.</summary>
    internal BTreeMap<NameKey, Service> ByDependency { get; private init; } = BTreeMap<NameKey, Service>.Empty;

    /// <summary>Each service under the full name of every service in its <see cref="ServiceAffinity"/>.</summary>
    internal BTreeMap<NameKey, Service> ByAffinity { get; private init; } = BTreeMap<NameKey, Service>.Empty;

    /// <summary>Each service of a stack under the stack's name.</summary>
    internal BTreeMap<NameKey, Service> ByStack { get; private init; } = BTreeMap<NameKey, Service>.Empty;

    internal ServiceReferences References { get; private init; } = ServiceReferences.Empty;

    internal BTreeMap<ServiceId, Service> Removing { get; private init; } = BTreeMap<ServiceId, Service>.Empty;

    /// <summary>The sum of <see cref="SlotsOf(Service)"/> over all services.</summary>
    internal long Slots { get; private init; }

    /// <summary>The slots of a replicated service or job. A global one has none of its own: it has one for each node.</summary>
    internal static long SlotsOf(Service service) => SlotsOf(service.Spec.Mode, ReplicaCount.For(service));

    /// <param name="replicas">The count if the mode is replicated.</param>
    internal static long SlotsOf(ServiceMode mode, ulong replicas) => (long)Math.Min(int.MaxValue, mode switch
    {
        { IsGlobal: true } => 0,
        { ReplicatedJob: { } job } => job.TotalCompletions ?? job.MaxConcurrent ?? 1,
        _ => replicas,
    });

    internal IEnumerable<Service> WithNamePrefix(string prefix) => ByName.From(new(prefix, default))
        .TakeWhile(entry => entry.Key.Name.StartsWith(prefix, StringComparison.Ordinal)).Select(entry => entry.Value);

    internal ServiceEndpoints Endpoints { get; private init; } = ServiceEndpoints.Empty;

    internal Service? Named(string name) => Under(ByName, name).FirstOrDefault();

    /// <summary>One of the owner's <see cref="StackPeers"/>.</summary>
    internal Service? FindPeer(ServiceSpec owner, string key) =>
        Named(StackPeers.FullName(owner, key)) is { } other && StackPeers.AreInOneStack(owner, other.Spec) ? other : null;

    internal IEnumerable<Service> InStack(string name) => Under(ByStack, name);

    internal IEnumerable<Service> DependentsOf(string name) => ByDependency.Count == 0 ? [] : Under(ByDependency, name);

    /// <summary>The services whose <see cref="ServiceAffinity"/> names this one.</summary>
    internal IEnumerable<Service> Naming(ServiceSpec named) =>
        ByAffinity.Count == 0 ? [] : Under(ByAffinity, named.Name).Where(other => StackPeers.AreInOneStack(named, other.Spec));

    internal ServiceIndex With(EntryChange<ServiceId, Service> change)
    {
        var (id, before, after) = change;
        var (byName, byDependency, byStack, slots) = (ByName, ByDependency, ByStack, Slots);
        if (before is { PendingDelete: false })
        {
            slots -= SlotsOf(before);
            byName = byName.Remove(new(before.Spec.Name, id));
            byDependency = Dependencies(before).Aggregate(byDependency, (map, key) => map.Remove(key));
            byStack = Stack(before) is { } stack ? byStack.Remove(stack) : byStack;
        }

        if (after is { PendingDelete: false })
        {
            slots += SlotsOf(after);
            byName = byName.SetItem(new(after.Spec.Name, id), after);
            byDependency = Dependencies(after).Aggregate(byDependency, (map, key) => map.SetItem(key, after));
            byStack = Stack(after) is { } stack ? byStack.SetItem(stack, after) : byStack;
        }

        var global = Global.SetOrRemove(id, after is { PendingDelete: false, Spec.Mode.IsGlobal: true } ? after : null);
        return new()
        {
            Global = global,
            Autoscaled = Autoscaled.SetOrRemove(
                id, after is { PendingDelete: false, IsStopped: false, AutoscaleStatus: not null } ? after : null),
            ByName = byName,
            ByDependency = byDependency,
            ByStack = byStack,
            ByAffinity = Affinities(after).Aggregate(
                Affinities(before).Aggregate(ByAffinity, (map, key) => map.Remove(key)), (map, key) => map.SetItem(key, after!)),
            References = References.With(change),
            Endpoints = Endpoints.With(change),
            Removing = Removing.SetOrRemove(id, after is { PendingDelete: true } ? after : null),
            Slots = slots,
        };
    }

    private static NameKey? Stack(Service service) =>
        service.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel) is { } name ? new(name, service.Id) : null;

    private static IEnumerable<NameKey> Dependencies(Service service) =>
        (service.Spec.Orch?.DependsOn ?? []).Select(need => new NameKey(need.Service, service.Id));

    private static IEnumerable<NameKey> Affinities(Service? service) =>
        service is { PendingDelete: false } && ServiceAffinity.Find(service.Spec.TaskTemplate) is { } rules
            ? rules.With.Union(rules.Apart).Select(key => new NameKey(StackPeers.FullName(service.Spec, key), service.Id))
            : [];

    private static IEnumerable<Service> Under(BTreeMap<NameKey, Service> map, string name) =>
        map.From(new(name, default)).TakeWhile(entry => entry.Key.Name == name).Select(entry => entry.Value);

    /// <summary>A name, and one of the services that are listed under it.</summary>
    internal readonly record struct NameKey(string Name, ServiceId Service) : IComparable<NameKey>
    {
        public int CompareTo(NameKey other) =>
            string.CompareOrdinal(Name, other.Name) is var order and not 0 ? order : Service.CompareTo(other.Service);
    }
}
