using System.Globalization;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Worker.Images;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>A pull backoff: a task waits because its image could not be downloaded a short time ago.</summary>
/// <param name="Reason">The message that <c>service ps</c> shows.</param>
/// <param name="Until">The time of the next attempt.</param>
internal sealed record ImageWait(string Reason, DateTimeOffset? Until)
{
    internal ProblemType Cause { get; init; } = ProblemTypes.TaskImageMissing;
}

/// <summary>Downloads the images of tasks.</summary>
internal sealed class TaskImages(ImageSource source, PullBackoff pulls, ILogger log)
{
    /// <summary>Null: an image that this host has is always used as it is.</summary>
    internal UnresolvedTags? Tags { get; init; }

    /// <summary>Whether this host has the task's image, and need not ask whether its tag has moved.</summary>
    /// <exception cref="ImageException">The image's name is invalid.</exception>
    internal bool Has(ServiceTask task) => source.IsHere(ImageOf(task)) && Tags?.IsDue(task) != true;

    /// <summary>Credentials may have changed: tasks that wait check theirs again.</summary>
    internal void RecheckCredentials() => pulls.WakeWaiters();

    /// <param name="credentials">Those of the task's service, read again after each change.</param>
    /// <param name="report">Called when the task has to wait, and with null when the wait is over.</param>
    /// <exception cref="TaskFailedException">The image cannot be downloaded.</exception>
    internal async Task FetchAsync(
        ServiceTask task, Func<RegistryAuth> credentials, Func<ImageWait?, ValueTask> report, CancellationToken stop)
    {
        var image = ImageOf(task);
        if (Tags?.IsDue(task) == true)
            await Tags.RefreshAsync(task, credentials(), stop);
        try
        {
            await pulls.PullAsync(
                () => new TaskPullRequest
                {
                    Image = image,
                    Credentials = credentials(),
                    Service = task.ServiceId.Value,
                    Version = task.SpecVersion?.Index ?? 0,
                    IsRepeated = task.NotBefore is not null, // the restart policy made it after a failure
                },
                source with { Pull = PullAsync },
                failure => report(failure is null ? null : new(Waits(task, failure), failure.NextAttempt)),
                stop);
        }
        catch (PullFailedException e)
        {
            throw new TaskFailedException(Missing(task, e.Failure), e) { Cause = ProblemTypes.TaskImageMissing };
        }

        Task PullAsync(TaskPullRequest pullRequest, CancellationToken ends)
        {
            log.Pulling(task.Id, image);
            return source.Pull(pullRequest, ends);
        }
    }

    private static string ImageOf(ServiceTask task) => task.Spec.ContainerSpec?.Image ?? "";

    private static string Missing(ServiceTask task, PullFailure failure) =>
        $"No such image: {ImageOf(task)} ({failure.Reason}){PullAdvice.For(ImageOf(task), task.ServiceName, failure)}";

    private static string Waits(ServiceTask task, PullFailure failure) => string.Create(
        CultureInfo.InvariantCulture, $"{Missing(task, failure)}; next attempt at {failure.NextAttempt.UtcDateTime:HH:mm:ss} UTC");
}
