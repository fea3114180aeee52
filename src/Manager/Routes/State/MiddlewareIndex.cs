using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Manager.Routes.State;

/// <summary>Traefik's middlewares by their names: the services that define one, and the others whose routers use it.</summary>
internal sealed record MiddlewareIndex
{
    internal static MiddlewareIndex Empty { get; } = new();

    private BTreeMap<ServiceIndex.NameKey, TraefikSection> Definitions { get; init; } =
        BTreeMap<ServiceIndex.NameKey, TraefikSection>.Empty;

    private BTreeMap<ServiceIndex.NameKey, Service> Users { get; init; } = BTreeMap<ServiceIndex.NameKey, Service>.Empty;

    private BTreeMap<ServiceId, IReadOnlyList<string>> Uses { get; init; } = BTreeMap<ServiceId, IReadOnlyList<string>>.Empty;

    internal IEnumerable<TraefikSection> Find(string name) => Under(Definitions, name);

    internal IEnumerable<ServiceId> Defining(string name) =>
        Definitions.From(new(name, default)).TakeWhile(entry => entry.Key.Name == name).Select(entry => entry.Key.Service);

    /// <summary>The services as they were when their specs last changed.</summary>
    internal IEnumerable<Service> UsersOf(string name) => Under(Users, name);

    internal IReadOnlyList<string> UsedBy(ServiceId id) => Uses.GetValueOrDefault(id) ?? [];

    /// <param name="changed">The names whose definitions the service has added, changed or removed.</param>
    internal MiddlewareIndex WithDefinitions(ServiceId id, Service? before, Service? after, out IReadOnlyList<string> changed)
    {
        var (old, now, definitions) = (DefinedBy(before), DefinedBy(after), Definitions);
        changed = [.. old.Keys.Union(now.Keys, StringComparer.Ordinal)
            .Where(name => !(old.TryGetValue(name, out var first) && now.TryGetValue(name, out var second) && first.IsSame(second)))];
        foreach (var name in changed)
            definitions = definitions.SetOrRemove(new(name, id), now.GetValueOrDefault(name));
        return changed.Count == 0 ? this : this with { Definitions = definitions };
    }

    /// <param name="names">The middlewares that the service uses and does not define.</param>
    internal MiddlewareIndex WithUses(ServiceId id, Service? service, IReadOnlyList<string> names)
    {
        var old = UsedBy(id);
        if (old.Count + names.Count == 0)
            return this;
        var users = old.Aggregate(Users, (rest, name) => rest.Remove(new(name, id)));
        return this with
        {
            Users = names.Aggregate(users, (rest, name) => rest.SetItem(new(name, id), service!)),
            Uses = Uses.SetOrRemove(id, names.Count == 0 ? null : names),
        };
    }

    private static Dictionary<string, TraefikSection> DefinedBy(Service? service) =>
        (service is { PendingDelete: false } ? TraefikLabels.MiddlewaresOf(service.Spec) : [])
            .ToDictionary(section => section.Name, StringComparer.Ordinal);

    private static IEnumerable<T> Under<T>(BTreeMap<ServiceIndex.NameKey, T> map, string name)
        where T : class => map.From(new(name, default)).TakeWhile(entry => entry.Key.Name == name).Select(entry => entry.Value);
}
