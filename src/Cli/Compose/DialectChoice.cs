using Orchestrator.Shared.Model.Compose;

namespace Orchestrator.Cli.Compose;

/// <summary>The dialect with which a deploy reads its file.</summary>
internal sealed record DialectChoice(Dialect Value)
{
    /// <summary>The file has <c>x-orch.dialect</c>.</summary>
    internal bool IsStated { get; init; }

    /// <summary>The file has <c>version</c>, as those written for Swarm do.</summary>
    internal bool HasVersion { get; init; }

    /// <summary>This deploy has chosen it from the file's keys, and stores that choice.</summary>
    internal bool IsNewlyDetected { get; init; }
}
