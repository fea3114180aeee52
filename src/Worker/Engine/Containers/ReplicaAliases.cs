namespace Orchestrator.Worker.Engine.Containers;

/// <summary>
/// The further names of tasks' containers, which pass from task to task. The agent sets them from its records and assignments, because they
/// can change while a container runs. Thread-safe.
/// </summary>
internal sealed class ReplicaAliases
{
    private readonly Lock guard = new();
    private readonly Dictionary<string, IReadOnlyList<string>> byContainer = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<string>> byAlias = new(StringComparer.Ordinal);

    /// <summary>An ended container has no aliases: its replica may run on another node.</summary>
    internal static bool ApplyTo(ContainerSnapshot container) =>
        container.IsRunning || container.AwaitsStart || !container.Launched.IsCompleted;

    /// <param name="container">Its name. It need not exist yet.</param>
    internal void Set(string container, IReadOnlyList<string> aliases)
    {
        lock (guard)
        {
            foreach (var alias in byContainer.Remove(container, out var former) ? former : [])
            {
                if (byAlias[alias].Remove(container) && byAlias[alias].Count == 0)
                    byAlias.Remove(alias);
            }

            if (aliases.Count > 0)
                byContainer[container] = aliases;
            foreach (var alias in aliases)
                byAlias[alias] = [.. byAlias.GetValueOrDefault(alias, []), container];
        }
    }

    /// <summary>Whether the container is that of a replica with Compose's dialect, each of which has an alias.</summary>
    internal bool Contains(string container)
    {
        lock (guard)
            return byContainer.ContainsKey(container);
    }

    internal IReadOnlyList<string> List(ContainerSnapshot container)
    {
        lock (guard)
            return ApplyTo(container) ? byContainer.GetValueOrDefault(container.Container.Name, []) : [];
    }

    internal IReadOnlyList<string> FindContainers(string alias)
    {
        lock (guard)
            return byAlias.TryGetValue(alias, out var containers) ? [.. containers] : [];
    }
}
