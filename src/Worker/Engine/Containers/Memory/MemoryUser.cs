namespace Orchestrator.Worker.Engine.Containers.Memory;

/// <summary>A container, a step of a build, or a console.</summary>
/// <param name="Name">For messages, as in <c>service web</c>. The tasks of a service share it.</param>
/// <param name="Bytes">The memory that only its end frees, in RAM or in swap. The page cache does not count.</param>
internal sealed record MemoryUser(string Name, long Bytes)
{
    internal const string BuildName = "a build";

    /// <summary>Identifies this run of the program.</summary>
    internal string Key { get; init; } = Name;

    /// <summary>The id of its container.</summary>
    internal string Id { get; init; } = "";

    /// <summary>A console's processes, the largest first. Their memory does not count for its container. Null for other users.</summary>
    internal IReadOnlyList<int>? ConsolePids { get; init; }

    /// <summary>A build, or a part of a preview.</summary>
    internal bool IsDisposable { get; init; }

    /// <summary>Its settings have an <c>oom_score_adj</c>.</summary>
    internal bool HasOwnScore { get; init; }

    /// <summary>Its settings have a negative <c>oom_score_adj</c>, or <c>oom_kill_disable</c>.</summary>
    internal bool IsExempt { get; init; }

    /// <summary>It has started within <see cref="OomScorePlan.ArrivalTime"/>.</summary>
    internal bool IsNew { get; init; }

    /// <summary>The last start of a console in it. The orphans of a console that has ended still have the score of that start.</summary>
    internal DateTimeOffset? LastConsoleAt { get; init; }

    /// <summary>The time for which its processes have waited for memory so far. It is read only on a node that is tight.</summary>
    internal TimeSpan Stalled { get; init; }

    /// <summary>Its own limit, and not the node, makes it wait.</summary>
    internal bool IsAtOwnLimit { get; init; }

    internal static string NameOf(StoredContainer container) => container.Config.Labels.TryGetValue(TaskLabels.ServiceName, out var service)
        ? $"service {service}"
        : $"container {container.Name}";

    internal static string ConsoleNameOf(StoredContainer container) => $"a console in {NameOf(container)}";
}
