using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Images;

/// <summary>A task's request for an image.</summary>
internal sealed record TaskPullRequest
{
    public required string Image { get; init; }
    public required RegistryAuth Credentials { get; init; }

    /// <summary>The task's service.</summary>
    public required string Service { get; init; }

    /// <summary>Grows when the service is updated. The registry is then asked at once, even after a failure.</summary>
    public required ulong Version { get; init; }

    /// <summary>
    /// The task replaces one that failed, so it waits until the delay is over. Other tasks fail at once with the last failure.
    /// </summary>
    public required bool IsRepeated { get; init; }
}

/// <summary>The last failed pull of an image: its reason, and the time of the next attempt.</summary>
/// <param name="Number">The number of consecutive failures.</param>
internal sealed record PullFailure(string Reason, DateTimeOffset NextAttempt, int Number)
{
    /// <summary>Null for a failure of this host.</summary>
    public ImageFault? Fault { get; init; }

    /// <inheritdoc cref="ImageException.IsRateLimit"/>
    public bool IsRateLimit { get; init; }

    /// <summary>The pull was made with a login.</summary>
    public bool HasLogin { get; init; }
}

/// <summary>A pull failed, just now or a short time ago.</summary>
internal sealed class PullFailedException(PullFailure failure, Exception? inner) : Exception(failure.Reason, inner)
{
    internal PullFailure Failure { get; } = failure;
}

/// <summary>The functions that check for an image and pull it.</summary>
/// <param name="IsHere">Whether this host has the image.</param>
internal sealed record ImageSource(Func<string, bool> IsHere, Func<TaskPullRequest, CancellationToken, Task> Pull);
