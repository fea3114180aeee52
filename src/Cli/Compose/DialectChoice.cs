using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Compose;

/// <summary>The dialect with which a deploy reads its file.</summary>
internal sealed record DialectChoice(Dialect Value)
{
    /// <summary>The file has <c>x-orch.dialect</c>.</summary>
    internal bool IsStated { get; init; }

    /// <summary>The file has <c>version</c>, as those written for Swarm do.</summary>
    internal bool HasVersion { get; init; }

    /// <summary>The reason for a choice that this deploy makes and stores; null if it stores no choice of its own.</summary>
    internal string? Reason { get; init; }
}
