using Orchestrator.Runtime;
using Orchestrator.Worker.Engine.Containers.Execs;
using Orchestrator.Worker.Engine.Containers.Memory;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>
/// Records the processes of a running container that the kernel has killed for memory. An event only makes it read the kernel's counter:
/// cgroup v1 raises one before the kill, and also when nothing is killed.
/// </summary>
internal sealed class OomKillRecorder(ContainerServices services, RecordedContainer recorded, ContainerInbox inbox, ExecService execs)
{
    private const int MaxReads = 4;

    private static readonly TimeSpan ReadDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Each new count of a task is an entry of the managers' log, and some programs lose a worker every second.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(10);

    /// <summary>The end of a killed console is known within this time of the event.</summary>
    private static readonly TimeSpan ConsoleExitTime = TimeSpan.FromSeconds(2);

    private readonly InboxTimer timer = new(inbox, services.Time);
    private DateTimeOffset? lastEvent;
    private bool isReading;

    /// <summary>The times that the cgroup had met its own limit before the last recorded kills, and with them.</summary>
    private (long Before, long After) failures;

    internal void OnEvent()
    {
        lastEvent = services.Time.GetUtcNow();
        if (isReading)
            return;
        var delay = execs.ListConsoles(recorded.Id).Exists(IsOpen) ? ConsoleExitTime : ReadDelay;
        ScheduleRead(lastEvent - recorded.State.LastOomKillAt < MinInterval ? MinInterval : delay, MaxReads);
    }

    /// <summary>Finds out whether the node's shortage has ended the run. Call it while the run's cgroup exists.</summary>
    internal StoredState Attribute(StoredState ended)
    {
        if (ended is not { EndedByOomKill: true, KilledForNode: false } || !IsBelowLimit(ended.OomKills))
            return ended;
        services.MemoryEvents.ReportKill(MemoryUser.NameOf(recorded.Container));
        return ended with { KilledForNode = true };
    }

    /// <summary>Looks for kills while no daemon ran. Without a limit they are so rare that the exit's count is enough.</summary>
    internal void Resume()
    {
        if (recorded.Container.HostConfig.Memory > 0)
            ScheduleRead(ReadDelay, 1);
    }

    internal ValueTask EndAsync()
    {
        (isReading, lastEvent) = (false, null);
        return timer.DropAsync();
    }

    private void ScheduleRead(TimeSpan delay, int reads)
    {
        isReading = true;
        timer.Set(delay, "count kills for memory", () => ReadAsync(reads));
    }

    private async Task ReadAsync(int reads)
    {
        isReading = false;
        if (recorded.State.Status != ContainerStatus.Running)
            return;
        MemoryCounters? memory;
        try
        {
            memory = (await services.Runtime.ReadUsageAsync(recorded.Id, CancellationToken.None)).Memory;
        }
        catch (RuntimeException)
        {
            return; // the container has just ended, and its exit has the count
        }

        if (memory?.OomKills > recorded.State.OomKills)
            Record(memory.OomKills, memory.Failures);
        else if (reads > 1)
            ScheduleRead(ReadDelay * 2, reads - 1);
    }

    /// <summary>The failures that an earlier kill of this run has left in the counter say nothing about the last one.</summary>
    private bool IsBelowLimit(long kills) =>
        services.IsBelowMemoryLimit(recorded.Id, recorded.Container.HostConfig, CountEarlierFailures(kills));

    private long CountEarlierFailures(long kills)
    {
        if (recorded.State.OomKills == 0)
            return 0; // each run has a new cgroup
        return kills > recorded.State.OomKills ? failures.After : failures.Before;
    }

    private void Record(long kills, long failuresNow)
    {
        failures = (CountEarlierFailures(kills), failuresNow);
        var (state, container, isOfConsole) = (recorded.State, recorded.Container, HasHitConsole());
        recorded.Keep(isOfConsole
            ? state with { OomKilled = true, OomKills = kills, ConsoleOomKills = state.ConsoleOomKills + kills - state.OomKills }
            : state with { OomKilled = true, OomKills = kills, LastOomKillAt = lastEvent });
        recorded.WakeHealthWatchers();
        if (IsBelowLimit(kills))
            services.MemoryEvents.ReportKill(isOfConsole ? MemoryUser.ConsoleNameOf(container) : MemoryUser.NameOf(container));
    }

    /// <summary>The kernel does not name its victim. It was a console if one has just been killed, or has a high score.</summary>
    private bool HasHitConsole()
    {
        var isSuspect = services.MemoryEvents.Suspect == MemoryUser.ConsoleNameOf(recorded.Container);
        return execs.ListConsoles(recorded.Id).Exists(console => IsOpen(console) ? HadHighScore(console) : WasKilled(console.State));

        bool HadHighScore(Exec console) => isSuspect || lastEvent - console.StartedAt < OomScorePlan.ArrivalTime;

        bool WasKilled(ExecState end) => end.ExitCode == StatePlan.Killed && end.EndedAt > lastEvent - ConsoleExitTime;
    }

    private static bool IsOpen(Exec console) => console.State.Stage == ExecStage.Running;
}
