using System.Diagnostics.CodeAnalysis;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers;

/// <summary>Finds containers by id, name, alias or unambiguous prefix. The only place that assigns names.</summary>
internal sealed class ContainerIndex
{
    private readonly Lock guard = new();
    private readonly Dictionary<string, ContainerSupervisor> byId = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> idByName = new(StringComparer.Ordinal);

    internal ReplicaAliases Aliases { get; } = new();

    /// <summary>Reserves a name for a container that is being created.</summary>
    /// <exception cref="ContainerConflictException">Another container has the name.</exception>
    internal void Reserve(string name, string id)
    {
        if (!TryReserve(name, id, out var owner))
        {
            throw new ContainerConflictException(
                $"Conflict. The container name \"/{name}\" is already in use by container \"{owner}\". You have to remove (or rename) that container to be able to reuse that name.");
        }
    }

    internal bool TryReserve(string name, string id, [NotNullWhen(false)] out string? owner)
    {
        lock (guard)
        {
            if (idByName.TryGetValue(name, out owner))
                return false;
            idByName[name] = id;
            return true;
        }
    }

    internal void FreeName(string name)
    {
        lock (guard)
            idByName.Remove(name);
    }

    internal void Add(ContainerSupervisor supervisor)
    {
        lock (guard)
            byId[supervisor.Id] = supervisor;
    }

    internal void Remove(ContainerSupervisor supervisor)
    {
        lock (guard)
        {
            byId.Remove(supervisor.Id);
            idByName.Remove(supervisor.Snapshot.Container.Name);
        }
    }

    internal ContainerSupervisor? TryGet(string id)
    {
        lock (guard)
            return byId.GetValueOrDefault(id);
    }

    /// <exception cref="ContainerNotFoundException">No container matches.</exception>
    /// <exception cref="InvalidContainerException">Several ids have this prefix.</exception>
    internal ContainerSupervisor Find(string reference) => TryFind(reference) ?? throw new ContainerNotFoundException(reference);

    /// <exception cref="InvalidContainerException">Several ids have this prefix.</exception>
    internal ContainerSupervisor? TryFind(string reference)
    {
        var name = reference.StartsWith('/') ? reference[1..] : reference;
        lock (guard)
        {
            if (byId.TryGetValue(reference, out var exact))
                return exact;
            if (idByName.TryGetValue(name, out var id) && byId.TryGetValue(id, out var named))
                return named;
            if (Aliases.FindContainers(name) is [_, ..] names && ChooseAliased(name, names) is { } aliased)
                return aliased;
            if (reference.Length is 0 or > 64 || !reference.All(char.IsAsciiHexDigitLower))
                return null;
            var fitting = byId.Where(e => e.Key.StartsWith(reference, StringComparison.Ordinal)).Select(e => e.Value).Take(2).ToList();
            return fitting.Count < 2
                ? fitting.FirstOrDefault()
                : throw new InvalidContainerException([new Problem("id", $"Multiple IDs found with provided prefix: {reference}")]);
        }
    }

    internal List<ContainerSupervisor> All()
    {
        lock (guard)
            return [.. byId.Values];
    }

    /// <summary>The newer of two tasks during an update, because a program looks for its own container when it starts.</summary>
    private ContainerSupervisor? ChooseAliased(string alias, IReadOnlyList<string> names)
    {
        var found = names.Select(name => byId.GetValueOrDefault(idByName.GetValueOrDefault(name, ""))).OfType<ContainerSupervisor>()
            .Where(one => ReplicaAliases.ApplyTo(one.Snapshot)).ToList();
        var services = found.Select(one => one.Snapshot.Container.Config.Labels.GetValueOrDefault(TaskLabels.ServiceName))
            .Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
        return services.Count < 2
            ? found.MaxBy(one => one.Snapshot.Container.Created)
            : throw new InvalidContainerException("id", $"{alias} is ambiguous: the services {string.Join(" and ", services)} have it");
    }
}
