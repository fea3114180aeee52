using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>
/// Follows the steps of a deploy that the cluster carries out, and prints its result. The deploy does not need this client, and only its
/// state decides the result.
/// </summary>
/// <param name="ids">The services of the stack's file, also the unchanged ones, which are shown too.</param>
internal sealed class DeployWaiter(Invocation call, ServiceWaiter services, string stack, ulong deployId, IReadOnlyList<string> ids)
    : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The interval of requests beside a watch that has the deploy. They find a manager that has lost its leader.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(5);

    /// <summary>The time for which the manager may be away or without a leader.</summary>
    private static readonly TimeSpan OutageTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The times for which the last lines wait for the services' details after the deploy's end.</summary>
    private static readonly TimeSpan FailureLag = TimeSpan.FromSeconds(2), SuccessLag = TimeSpan.FromSeconds(10);

    private readonly TimeProvider time = call.Shell.Time;
    private readonly MigrationLog? log = services.Quiet ? null : new(call, stack, deployId, services.EndedBefore);
    private DeployStatus status = new();
    private long readAt = call.Shell.Time.GetTimestamp();
    private bool isSuperseded;
    private int announced = -1;

    /// <summary>The names of the services that had ended. They cannot fail the deploy, so only this client waits for them.</summary>
    internal IReadOnlyList<string> StartedAgain { get; init; } = [];

    /// <summary>The names of the services that the stack did not have.</summary>
    internal IReadOnlyList<string> Created { get; init; } = [];

    /// <summary>Returns whether the deploy has succeeded.</summary>
    internal async Task<bool> RunAsync(CancellationToken stop)
    {
        for (var hasWarned = false; ;)
        {
            try
            {
                await ReadAsync(stop);
                if (await FollowStepAsync(stop) is { } hasSucceeded)
                    return hasSucceeded;
            }
            catch (Exception e) when (e is EngineUnreachableException or EngineException { Status: 503 })
            {
                if (time.GetElapsedTime(readAt) >= OutageTimeout)
                    throw new CommandException(
                        $"{e.Message}\nThe deploy continues. See its state with: {DeployOutcomePlan.StatusCommand(stack)}");
                await call.WarnAsync(hasWarned ? [] : ["The manager is not responding. The deploy continues; retrying."]);
                hasWarned = true;
                await Task.Delay(PollInterval * 5, time, stop);
            }
        }
    }

    public ValueTask DisposeAsync() => log?.DisposeAsync() ?? default;

    /// <returns>Null if another step follows.</returns>
    private async Task<bool?> FollowStepAsync(CancellationToken stop)
    {
        var (index, step) = (status.StepIndex, status.Step);
        var isMain = step.State == DeployState.Updating || status.IsRollback;
        await AnnounceAsync(stop);
        if (status.HasEnded && (!isMain || (isSuperseded && !status.HasSucceeded)))
            return await ReportAsync(stop);
        IReadOnlyList<string> watched = isMain ? ids : [.. step.Services.Select(service => service.Id.Value)];
        await using var feed = watched.Count == 0 ? null : services.Follow(watched, step.State == DeployState.RollingBack, stack);
        for (long? endedAt = null; ;)
        {
            await (feed?.AdvanceAsync(stop) ?? Task.Delay(PollInterval, time, stop));
            log?.Follow(feed?.ListMigrationTasks() ?? []);
            if (log is not null && await log.PrintAsync(stop))
                feed?.StartBelow();
            await RefreshAsync(feed, stop);
            if (status.StepIndex != index || (status.HasEnded && (!isMain || (isSuperseded && !status.HasSucceeded))))
                return null;
            if (!isMain)
                continue;
            if (status.HasSucceeded && (isSuperseded || feed is null))
                return true;
            feed?.ThrowIfRemoved();
            endedAt = status.HasEnded || status.AwaitsOperator ? endedAt ?? time.GetTimestamp() : null;
            if (endedAt is { } since && await ConcludeAsync(feed, time.GetElapsedTime(since), stop) is { } result)
                return result;
        }
    }

    /// <param name="lag">The time since the deploy has ended, or has begun to wait for an operator.</param>
    /// <returns>Null while the details of the services are still to come.</returns>
    private async Task<bool?> ConcludeAsync(ProgressFeed? feed, TimeSpan lag, CancellationToken stop)
    {
        var own = status.Step.Services.Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        if (status.State == DeployState.Failed)
        {
            if (feed is not null && (feed.IsDone || feed.Lines.Any(line => line.State == VerdictState.Failed && own.Contains(line.Name))))
                return await ExplainAsync(feed, own, stop);
            return lag >= FailureLag ? await ReportAsync(stop) : null;
        }

        if (feed is null)
            return true;

        if (feed.Lines.Any(line => line.State == VerdictState.Progressing && StartedAgain.Contains(line.Name, StringComparer.Ordinal)))
            return null;
        // A service that restarts with a dependency is updated after the deploy's end.
        if (!feed.HasSettled && (lag < SuccessLag || feed.Watch.Services.Any(service => service.UpdateStatus is { IsInProgress: true })))
            return null;
        await services.WriteSuccessAsync(feed, own, stop);
        return true;
    }

    private async Task<bool> ExplainAsync(ProgressFeed feed, HashSet<string> own, CancellationToken stop)
    {
        var failed = feed.Watch.Services.Where(service => service.ServiceStatus?.Verdict?.State == VerdictState.Failed).ToList();
        var lastLines = failed.Count > 0 && failed.TrueForAll(OutagePlan.LacksOnlyNodes)
            ? []
            : DeployOutcomePlan.DescribeVersions(stack, status);
        var isNew = feed.Watch.Services.All(service => service.PreviousSpec is null);
        var offersRollback = lastLines.Count == 0 && (status.PreviousVersion is not null || isNew);
        if (await services.ConcludeAsync(feed, offersRollback, stop, own))
            return await ReportAsync(stop);
        await call.WarnAsync(lastLines);
        return false;
    }

    /// <summary>The cause stands among the last lines, also if a rollback has followed it.</summary>
    private async Task<bool> ReportAsync(CancellationToken stop)
    {
        var verdicts = services.Verdicts();
        foreach (var failure in status.Steps.Select(step => step.Failure).OfType<DeployFailure>())
            await verdicts.ExplainAsync(failure, stop);
        await verdicts.ExplainRefusalAsync(stack, status, stop);
        await call.WarnAsync(verdicts.HasNamedCause ? [] : DeployOutcomePlan.DescribeUnstarted(status, Created));
        if (status.State == DeployState.RolledBack)
            await verdicts.WriteSkippedMigrationsAsync(status, stop);
        await call.WarnAsync(DeployOutcomePlan.Describe(stack, status));
        return false;
    }

    /// <summary>Ends the output of the steps that have passed, and begins that of the present one. A single step has no heading.</summary>
    private async Task AnnounceAsync(CancellationToken stop)
    {
        while (announced < status.StepIndex)
        {
            await FinishMigrationAsync(stop);
            var step = status.Steps[++announced];
            if (step.State == DeployState.RollingBack && status.Failure is { } failure && !status.HasEnded)
                await call.WarnAsync([failure.Message]);
            if (step.Services.Count > 0 && status.Steps.Count > 1 && !services.Quiet)
                await call.Shell.Out.WriteLineAsync(DeployOutcomePlan.Heading(step));
        }

        if (status.HasEnded)
            await FinishMigrationAsync(stop);
        await call.Shell.Out.FlushAsync(stop);
    }

    private Task FinishMigrationAsync(CancellationToken stop) =>
        log is not null && status.Steps.ElementAtOrDefault(announced) is { State: DeployState.Migrating } step
            ? log.FinishAsync(step, stop)
            : Task.CompletedTask;

    /// <summary>A step without services has no watch, and is polled.</summary>
    private async Task RefreshAsync(ProgressFeed? feed, CancellationToken stop)
    {
        if (feed?.Watch.Deploys is not { } watched)
        {
            await ReadAsync(stop);
            return;
        }

        // The response is not used: the watch's next line may be older.
        if (time.GetElapsedTime(readAt) >= ProbeInterval)
            await RequestAsync(stop);
        Take(watched);
    }

    private async Task ReadAsync(CancellationToken stop) => Take(await RequestAsync(stop));

    private async Task<IReadOnlyList<DeployStatus>> RequestAsync(CancellationToken stop)
    {
        var deploys = await call.Client.DeploysAsync(stack, stop);
        readAt = time.GetTimestamp();
        return deploys;
    }

    private void Take(IReadOnlyList<DeployStatus> deploys)
    {
        status = deploys.FirstOrDefault(deploy => deploy.Id == deployId)
            ?? throw new CommandException($"stack {stack} was {(deploys.Count == 0 ? "removed" : "deployed again")} while waiting for it");
        isSuperseded = deploys[0].Id != deployId;
    }
}
