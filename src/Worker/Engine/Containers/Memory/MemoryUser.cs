namespace Orchestrator.Worker.Engine.Containers.Memory;

/// <summary>A container, a step of a build, or a console.</summary>
/// <param name="Name">For messages, as in <c>service web</c>. The tasks of a service share it.</param>
/// <param name="Bytes">The memory that only its end frees, in RAM or in swap. The page cache does not count.</param>
internal sealed record MemoryUser(string Name, MemoryRank Rank, long Bytes)
{
    internal const string BuildName = "a build";

    /// <summary>The id of its container.</summary>
    internal string Id { get; init; } = "";

    /// <summary>The largest process of a console, whose memory also counts for its container. 0 for all other users.</summary>
    internal int ConsolePid { get; init; }

    /// <summary>Its <c>oom_score_adj</c>.</summary>
    internal long Score { get; init; } = (long)Rank;

    internal bool IsEvictable { get; init; }

    internal TimeSpan Age { get; init; }

    internal static string NameOf(StoredContainer container) => container.Config.Labels.TryGetValue(TaskLabels.ServiceName, out var service)
        ? $"service {service}"
        : $"container {container.Name}";

    internal static string ConsoleNameOf(StoredContainer container) => $"a console in {NameOf(container)}";
}
