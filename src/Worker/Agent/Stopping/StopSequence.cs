using System.Collections.Immutable;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Agent.Tasks;

namespace Orchestrator.Worker.Agent.Stopping;

/// <summary>
/// The steps of a node's planned stop (README.md in this folder). Each wait is bounded on this node's clock, and the tasks are stopped
/// in order also without a leader.
/// </summary>
public sealed class StopSequence
{
    /// <summary>The maximum time for replacements to start, and again for the last copies of volumes.</summary>
    internal static readonly TimeSpan HandoverTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Covers the deregistration of a task before its stop signal, and a kill after its grace period.</summary>
    private static readonly TimeSpan StopMargin = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan DaemonStopTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A standby that does not respond in this time is away. If it is only slow, the next copy tells it.</summary>
    private static readonly TimeSpan NotifyTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly StoppingVolumes? volumes;
    private readonly LoopServices loop;
    private ImmutableSortedDictionary<TaskId, TaskRunner> runners = ImmutableSortedDictionary<TaskId, TaskRunner>.Empty;

    internal StopSequence(StoppingVolumes? volumes, LoopServices loop) =>
        (this.volumes, this.loop, Announcer) = (volumes, loop, new(volumes, loop));

    /// <summary>The volumes that have standbys, and of which this node is still the primary.</summary>
    public IReadOnlyList<string> RemainingVolumes => volumes?.Leased ?? [];

    internal StopAnnouncer Announcer { get; }

    /// <summary>A leader that knows nothing of the stop may still assign tasks. They start when the node is back.</summary>
    internal bool RefusesTasks => Announcer.Current?.Stage == StopStage.Tasks;

    private IEnumerable<TaskRunner> Unfinished => Volatile.Read(ref runners).Values.Where(runner => !runner.HasEnded);

    /// <summary>Prepares the end of the daemon alone, so that no container is frozen for want of a lease.</summary>
    public async Task PrepareDaemonStopAsync()
    {
        if (volumes is not { UsesLeases: true } || Announcer.Current?.Stage > StopStage.Daemon)
            return;
        Begin(StopStage.Daemon);
        await WaitForLeaderAsync("the suspension of failovers", DaemonStopTimeout, CancellationToken.None);
    }

    /// <summary>Lets the tasks and volumes that can go on elsewhere do so.</summary>
    public Task HandOverAsync(CancellationToken stop)
    {
        Begin(StopStage.Handover);
        return WaitForLeaderAsync("the handover of tasks and volumes", HandoverTimeout, stop);
    }

    /// <summary>The same on a host whose power may be cut soon, so a database does not wait long for its signal.</summary>
    public async Task HandOverForShutdownAsync(CancellationToken stop)
    {
        var handover = HandOverAsync(stop);
        while (await Task.WhenAny(handover, Task.Delay(PollInterval, loop.Time, CancellationToken.None)) != handover)
        {
            foreach (var runner in Unfinished.Where(runner => !runner.IsStopping && Announcer.DueTasks.Contains(runner.Id)))
                await runner.ShutDownAsync(stop);
        }

        await handover;
    }

    /// <summary>Stops the remaining tasks, and sends their volumes' last copies.</summary>
    public async Task StopTasksAsync(CancellationToken stop)
    {
        // The leader first takes a task out of the other nodes' tables, which this node cannot do.
        Begin(StopStage.Tasks);
        await WaitAsync("the order to stop the tasks", () => Announcer.IsAlone || Unfinished.All(r => r.IsStopping), StopMargin, stop);
        foreach (var runner in Unfinished.Where(runner => !runner.IsStopping))
            await runner.ShutDownAsync(stop);
        var grace = Unfinished.Select(runner => runner.Grace).DefaultIfEmpty().Max();
        await WaitAsync("the end of the tasks", () => !Unfinished.Any(), grace + StopMargin, stop);

        volumes?.BeginLastCopies(loop.Time.GetUtcNow());
        await WaitAsync(
            "the last copies of volumes", () => volumes?.Uncopied is null or [] && (Announcer.IsReady || Announcer.IsAlone),
            HandoverTimeout, stop);
    }

    /// <summary>The node stays after all, or has left its cluster.</summary>
    public void End()
    {
        volumes?.EndStop();
        Announcer.Announce(StopStage.None);
    }

    internal void Add(TaskRunner runner) => ImmutableInterlocked.Update(ref runners, all => all.SetItem(runner.Id, runner));

    internal void Remove(TaskRunner runner) => ImmutableInterlocked.Update(ref runners, all => all.Remove(runner.Id));

    private void Begin(StopStage stage)
    {
        volumes?.BeginStop();
        Announcer.Announce(stage);
    }

    private async Task WaitForLeaderAsync(string step, TimeSpan timeout, CancellationToken stop)
    {
        await WaitAsync(step, () => Announcer.IsReady || Announcer.IsAlone, timeout, stop);
        if (Announcer.IsAlone)
            loop.Log.StopsWithoutLeader(step);
        if (volumes is not null && !Announcer.IsStored)
        {
            using var deadline = new Deadline(NotifyTimeout, loop.Time, stop);
            await volumes.NotifyStandbysAsync(deadline.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private async Task WaitAsync(string step, Func<bool> isDone, TimeSpan timeout, CancellationToken stop)
    {
        for (var began = loop.Time.GetTimestamp(); !isDone(); await Task.Delay(PollInterval, loop.Time, stop))
        {
            if (loop.Time.GetElapsedTime(began) < timeout)
                continue;
            loop.Log.StopStepTimedOut(step, timeout.TotalSeconds);
            return;
        }
    }
}
