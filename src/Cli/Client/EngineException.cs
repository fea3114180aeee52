using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Cli.Client;

/// <summary>An error response of the daemon.</summary>
internal sealed class EngineException(int status, string message, IReadOnlyList<Problem> problems) : Exception(message)
{
    internal int Status { get; } = status;

    /// <summary>All problems of a refused request; empty for other errors.</summary>
    internal IReadOnlyList<Problem> Problems { get; } = problems;

    /// <summary>The image does not exist. The Engine API has no error codes: only Docker's words tell this 404 from others.</summary>
    internal bool IsImageNotFound { get; } = status == 404 && message.Contains("No such image", StringComparison.Ordinal);

    /// <summary>The daemon lacks the route. Docker and orch both say so in these words.</summary>
    internal bool IsUnknownRoute { get; } = status == 404 && message.StartsWith("page not found", StringComparison.Ordinal);

    /// <summary>The object has changed since the version in the request. Here too, only Docker's words say so.</summary>
    internal bool IsOutOfSequence { get; } = message.Contains("update out of sequence", StringComparison.Ordinal);
}

/// <summary>No daemon responded. The message says which address was tried, which setting chose it, and how to start a daemon.</summary>
internal sealed class EngineUnreachableException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>The daemon is of a release before <see cref="OldestRelease"/>. No command retries the call, or goes on without it.</summary>
internal sealed class OutdatedDaemonException(string message) : Exception(message);
