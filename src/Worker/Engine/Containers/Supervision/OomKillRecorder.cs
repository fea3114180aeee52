using Orchestrator.Runtime;

namespace Orchestrator.Worker.Engine.Containers.Supervision;

/// <summary>
/// Records the processes of a running container that the kernel has killed for memory. An event only makes it read the kernel's counter:
/// cgroup v1 raises one before the kill, and also when nothing is killed.
/// </summary>
internal sealed class OomKillRecorder(ContainerServices services, RecordedContainer recorded, ContainerInbox inbox)
{
    private const int MaxReads = 4;

    private static readonly TimeSpan ReadDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Each new count of a task is an entry of the managers' log, and some programs lose a worker every second.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(10);

    private readonly InboxTimer timer = new(inbox, services.Time);
    private DateTimeOffset? lastEvent;
    private bool isReading;

    internal void OnEvent()
    {
        lastEvent = services.Time.GetUtcNow();
        if (!isReading)
            ScheduleRead(lastEvent - recorded.State.LastOomKillAt < MinInterval ? MinInterval : ReadDelay, MaxReads);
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
        long kills;
        try
        {
            kills = (await services.Runtime.ReadUsageAsync(recorded.Id, CancellationToken.None)).Memory?.OomKills ?? 0;
        }
        catch (RuntimeException)
        {
            return; // the container has just ended, and its exit has the count
        }

        if (kills > recorded.State.OomKills)
        {
            recorded.Keep(recorded.State with { OomKilled = true, OomKills = kills, LastOomKillAt = lastEvent });
            recorded.WakeHealthWatchers();
        }
        else if (reads > 1)
        {
            ScheduleRead(ReadDelay * 2, reads - 1);
        }
    }
}
