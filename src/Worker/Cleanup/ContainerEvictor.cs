using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Disk;

namespace Orchestrator.Worker.Cleanup;

/// <summary>Carries out the <see cref="DiskEvictionPlan"/>, and keeps the conditions that name its containers. For one loop.</summary>
internal sealed class ContainerEvictor(WorkerHost host, string dataRoot, TimeProvider time, ILogger log)
{
    /// <summary>The container writes on until it ends.</summary>
    private static readonly TimeSpan StopGrace = TimeSpan.FromSeconds(2), PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>A replacement is reported for this time, so that a service that fills the disk repeatedly is one problem.</summary>
    private static readonly TimeSpan ReportTime = TimeSpan.FromHours(1);

    private readonly Dictionary<string, Report> reports = new(StringComparer.Ordinal);

    /// <param name="containers">Measured.</param>
    internal async Task EvictAsync(IEnumerable<DiskItem> containers, DiskCapacity disk, CleanupFacts facts, CancellationToken stop)
    {
        var stopped = reports.Values.Where(report => report.WasStopped).Select(report => report.Id);
        if (DiskEvictionPlan.Plan(containers, disk, facts, [.. stopped]) is not { Container.Container.Id: var id } plan)
            return;
        var (message, former) = (plan.Explain(disk), reports.GetValueOrDefault(plan.Subject));
        if (plan.Action != EvictionAction.Name || former?.Message != message)
            log.ContainerEvicted(message);
        try
        {
            await CarryOutAsync(plan.Action, id, stop);
        }
        catch (Exception ended) when (ended is ContainerNotFoundException or ContainerConflictException)
        {
            return; // it has ended or was started in the meantime, so the next turn judges again
        }

        reports[plan.Subject] = new(id, plan.Action, message, time.GetTimestamp())
        {
            WasStopped = plan.Action == EvictionAction.Stop || (former?.Id == id && former.WasStopped),
        };
        Publish();
    }

    /// <summary>Ends the conditions whose time is over, or whose container has gone.</summary>
    internal void Expire()
    {
        var over = reports.Where(report => IsOver(report.Value)).Select(report => report.Key).ToList();
        over.ForEach(subject => reports.Remove(subject));
        if (over.Count > 0)
            Publish();
    }

    private async Task CarryOutAsync(EvictionAction action, string id, CancellationToken stop)
    {
        if (action == EvictionAction.Replace)
        {
            await host.Containers.KillAsync(id, signal: null, stop);
            await host.Containers.Ended.DiscardFilesAsync(id, stop);
        }
        else if (action == EvictionAction.Stop)
        {
            await host.Containers.Replicas.AnnounceClientStopAsync(id, signal: null, stop);
            await StopAsync(id, stop);
        }
    }

    /// <summary>The grace period ends early when half of the floor is gone, because the volumes need the rest.</summary>
    private async Task StopAsync(string id, CancellationToken stop)
    {
        var stopping = host.Containers.StopAsync(id, StopGrace, signal: null, stop);
        while (!stopping.IsCompleted && HasHalfOfFloor(FileSystemUsage.Read(dataRoot)))
            await Task.WhenAny(stopping, Task.Delay(PollInterval, time, stop));
        if (!stopping.IsCompleted)
            await Task.WhenAll(stopping, host.Containers.StopAsync(id, TimeSpan.Zero, signal: null, stop));
        await stopping;
    }

    private static bool HasHalfOfFloor(FileSystemUsage disk) =>
        DiskFloor.Fits(disk, -DiskFloor.Bytes(disk) / 2, -DiskFloor.Inodes(disk) / 2);

    private bool IsOver(Report report)
    {
        var isOld = time.GetElapsedTime(report.At) > ReportTime;
        if (report.Action == EvictionAction.Replace)
            return isOld;
        return host.Containers.TryFind(report.Id) is not { IsEndedTask: false } container || (container.IsRunning && isOld);
    }

    private void Publish() =>
        host.Conditions.SetAll(ConditionTypes.ContainerFillsDisk, reports.Select(report => (report.Key, report.Value.Message)));

    private sealed record Report(string Id, EvictionAction Action, string Message, long At)
    {
        internal bool WasStopped { get; init; }
    }
}
