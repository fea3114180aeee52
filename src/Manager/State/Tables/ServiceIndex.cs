using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Tables;

/// <summary>The indexes of the services that are not being removed.</summary>
internal sealed record ServiceIndex
{
    internal static ServiceIndex Empty { get; } = new();

    internal BTreeMap<ServiceId, Service> Global { get; private init; } = BTreeMap<ServiceId, Service>.Empty;

    internal BTreeMap<NameKey, Service> ByName { get; private init; } = BTreeMap<NameKey, Service>.Empty;

    /// <summary>Each service under the name of every service that it depends on.</summary>
    internal BTreeMap<NameKey, Service> ByDependency { get; private init; } = BTreeMap<NameKey, Service>.Empty;

    internal Service? Named(string name) => Under(ByName, name).FirstOrDefault();

    internal IEnumerable<Service> DependentsOf(string name) => ByDependency.Count == 0 ? [] : Under(ByDependency, name);

    internal ServiceIndex With(EntryChange<ServiceId, Service> change)
    {
        var (id, before, after) = change;
        var (byName, byDependency) = (ByName, ByDependency);
        if (before is { PendingDelete: false })
        {
            byName = byName.Remove(new(before.Spec.Name, id));
            byDependency = Dependencies(before).Aggregate(byDependency, (map, key) => map.Remove(key));
        }

        if (after is { PendingDelete: false })
        {
            byName = byName.SetItem(new(after.Spec.Name, id), after);
            byDependency = Dependencies(after).Aggregate(byDependency, (map, key) => map.SetItem(key, after));
        }

        var global = Global.SetOrRemove(id, after is { PendingDelete: false, Spec.Mode.IsGlobal: true } ? after : null);
        return new() { Global = global, ByName = byName, ByDependency = byDependency };
    }

    private static IEnumerable<NameKey> Dependencies(Service service) =>
        (service.Spec.Orch?.DependsOn ?? []).Select(need => new NameKey(need.Service, service.Id));

    private static IEnumerable<Service> Under(BTreeMap<NameKey, Service> map, string name) =>
        map.From(new(name, default)).TakeWhile(entry => entry.Key.Name == name).Select(entry => entry.Value);

    /// <summary>A name, and one of the services that are listed under it.</summary>
    internal readonly record struct NameKey(string Name, ServiceId Service) : IComparable<NameKey>
    {
        public int CompareTo(NameKey other) =>
            string.CompareOrdinal(Name, other.Name) is var order and not 0 ? order : Service.CompareTo(other.Service);
    }
}
