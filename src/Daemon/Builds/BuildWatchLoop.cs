using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Daemon.Builds;

/// <summary>The functions that read and build a branch.</summary>
/// <param name="HeadAsync">Finds the commit of a <c>URL#BRANCH:FOLDER</c>.</param>
/// <param name="BuildAsync">Builds a commit, and returns its result and its output.</param>
internal sealed record BranchOperations(
    Func<string, CancellationToken, Task<string>> HeadAsync,
    Func<BuildWatch, string, CancellationToken, Task<(string State, string Log)>> BuildAsync);

/// <summary>
/// Polls the watched branches that this manager owns, and builds those that have a new commit. A few builds run at the same time.
/// </summary>
internal sealed class BuildWatchLoop(
    ICluster cluster, Func<ManagersView> managers, BranchOperations branches, TimeProvider time, ILogger log)
{
    private const int MaxBuilds = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(15);

    /// <summary>The interval at which a build checks whether it is still wanted.</summary>
    private static readonly TimeSpan CancelPollInterval = TimeSpan.FromSeconds(1);

    /// <summary>The tags being built, and the stack watches. A push and a deploy go by the tag, so two builds must not share one.</summary>
    private ImmutableHashSet<string> building = [];

    private readonly LoopWork work = new("watched branches", time, log);

    internal async Task RunAsync(CancellationToken stop)
    {
        await using var polls = new KeyedWorkers<string>(stop);
        for (; ; await Task.Delay(Pause, time, stop))
            Begin(polls);
    }

    /// <summary>Starts a poll of each branch that is not being built, and returns these polls.</summary>
    /// <param name="polls">The polls and builds in progress, by config.</param>
    internal List<Task> Begin(KeyedWorkers<string> polls)
    {
        var (state, begun) = (cluster.Current, new List<Task>());
        foreach (var config in state.IsPaused ? [] : state.Configs.Values.Where(c => !polls.IsRunning(c.Id)))
        {
            if (BuildWatch.FromConfig(config.Spec) is not { } watch || !BuildOwnerPlan.IsOwn(watch, managers(), state.Nodes))
                continue;
            var operation = $"config {config.Spec.Name}";
            begun.Add(polls.Start(config.Id, stop => work.TryAsync(operation, () => PollAsync(config, watch, stop), stop)));
        }

        return begun;
    }

    private async Task<(string? Head, string Problem)> HeadAsync(BuildWatch watch, CancellationToken stop)
    {
        try
        {
            return (await BranchHead.FindAsync(branches.HeadAsync, watch.Source, time, stop), "");
        }
        catch (ImageException failure)
        {
            return (null, failure.Message);
        }
    }

    private async Task PollAsync(Config config, BuildWatch before, CancellationToken stop)
    {
        var (head, problem) = await HeadAsync(before, stop);
        var watch = FormDeployPlan.Follow(before, cluster.Current) with { Builder = "", Problem = problem };
        if (head is null || head == watch.Commit)
        {
            if (watch != before)
                await ReportAsync(config, watch, stop);
            return;
        }

        var key = watch.IsOfStack ? $"stack {watch.Name}" : watch.Tag;
        if (!ImmutableInterlocked.Update(ref building, keys => keys.Count < MaxBuilds ? keys.Add(key) : keys))
            return; // a later poll builds it
        try
        {
            await BuildAndReportAsync(config, watch, head, stop);
        }
        finally
        {
            ImmutableInterlocked.Update(ref building, keys => keys.Remove(key));
        }
    }

    private async Task BuildAndReportAsync(Config config, BuildWatch watch, string head, CancellationToken stop)
    {
        var activity = watch.IsOfStack ? "deploying" : "building";
        var begun = watch with { Builder = managers().Self.Value, State = $"{activity} {BuildWatch.Shorten(head)}", Log = "" };
        if (await ReportAsync(config, begun, stop) is not { } version)
            return; // somebody has changed or removed the watch
        log.BuildBegins(watch.Name, head);
        if (await BuildAsync(config.Id, version, watch, head, stop) is not { } built)
        {
            log.BuildStopped(watch.Name, head);
            return;
        }

        log.BuildEnded(watch.Name, head, built.State);
        // There may be no leader now. A result that is lost would mean another build of the same commit.
        await work.UntilDoneAsync($"the result of config {config.Spec.Name}", () => ReportAsync(
            config with { Version = new(version) },
            watch with { Commit = head, State = $"{built.State} {BuildWatch.Shorten(head)}", Log = built.Log }, stop), stop);
    }

    /// <summary>Builds for as long as the config is the one that announced it. Null: it has changed, so the build was stopped.</summary>
    private async Task<(string State, string Log)?> BuildAsync(
        string config, ulong version, BuildWatch watch, string commit, CancellationToken stop)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var build = branches.BuildAsync(watch, commit, ending.Token);
        while (!ending.IsCancellationRequested && await Task.WhenAny(build, Task.Delay(CancelPollInterval, time, stop)) != build)
        {
            if (cluster.Current.Configs.GetValueOrDefault(config)?.Version.Index != version)
                await ending.CancelAsync();
        }

        try
        {
            return await build;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Stores the state. Returns the config's new version; null: it is not the one that was read any more.</summary>
    private async Task<ulong?> ReportAsync(Config config, BuildWatch watch, CancellationToken stop)
    {
        var now = time.GetUtcNow();
        var outcome = await cluster.ProposeAsync(
            new UpdateConfigLabels(config.Id, config.Version.Index, (watch with { At = now }).ToConfig()) { At = now }, stop);
        return outcome.Refusal is null ? outcome.Index : null;
    }
}
