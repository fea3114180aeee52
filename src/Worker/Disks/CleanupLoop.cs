using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Engine;
using Orchestrator.Worker.Engine.Disks;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Disks;

/// <summary>The cluster's part in a host's clean-up.</summary>
/// <param name="Needed">The images of services and their rollbacks; null: no manager has listed them, so all images stay.</param>
/// <param name="Managers">The other managers, which give their images to nodes.</param>
public sealed record ClusterImages(IReadOnlyCollection<string>? Needed, ImmutableArray<RegistryEndpoint> Managers)
{
    /// <summary>False on a host that is in no cluster, which needs no image for services.</summary>
    public bool IsFromManager { get; init; }

    /// <summary>The ids of all services; null: not known.</summary>
    public IReadOnlyCollection<string>? Services { get; init; }

    /// <summary>The needed images that only versions before the last release that worked name.</summary>
    public IReadOnlyCollection<string> OldVersions { get; init; } = [];

    /// <summary>The ids of this node's tasks whose containers' own files no later task gets.</summary>
    public IReadOnlyCollection<string> DisposableTasks { get; init; } = [];
}

/// <param name="isShortOfSpace">Also asks for what may give way, which costs a manager more.</param>
public delegate Task<ClusterImages> ClusterImagesCall(bool isShortOfSpace, CancellationToken stop);

/// <summary>
/// Keeps the logs of ended tasks within their limits, and removes what the cluster no longer names. From the high mark of the data root's
/// disk on, and for a writer that has reached the floor, it frees space in the order of the <see cref="CleanupPlan"/>.
/// </summary>
public sealed class CleanupLoop(WorkerHost host, string dataRoot, ClusterImagesCall askCluster, TimeProvider time, ILogger log)
{
    /// <summary>Below the floor, a pass follows the last one after this many times its duration, because it reads directories.</summary>
    private const int FloorRetryFactor = 20;

    private static readonly TimeSpan MinPollInterval = TimeSpan.FromMilliseconds(100), PollInterval = TimeSpan.FromSeconds(5);

    /// <summary>The time between two attempts on a disk that stays above its high mark.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    /// <summary>A writer that tries again at once gets the result of the last pass.</summary>
    private static readonly TimeSpan RefusalTime = TimeSpan.FromSeconds(2);

    /// <summary>A writer may hold a lock that the pass waits for.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(2);

    /// <summary>An explanation measures the whole data root, so it lasts this long unless the disk changes by a percent.</summary>
    private static readonly TimeSpan ExplanationTime = TimeSpan.FromMinutes(30);

    private readonly CleanupParts parts = new(host, dataRoot, new(host.Images.Registries, time), new(host.LogArchive, time), time, log);
    private readonly HistoryCleanup history = new(host, askCluster, time, log);
    private readonly ConcurrentQueue<Request> requests = new();
    private readonly Wakeup wakeup = new();
    private Attempt? blocked, refused, explained;

    /// <summary>Runs in the background, because writers must not wait for a walk through all volumes.</summary>
    private Task<string>? explanation;

    private FileSystemUsage Disk => FileSystemUsage.Read(dataRoot);

    public async Task RunAsync(CancellationToken stop)
    {
        host.Images.Content.Space.Free = (bytes, inodes) => RequestAsync(new(bytes, inodes), stop);
        try
        {
            await LoopAsync(new("clean-up", time, log), stop);
        }
        finally
        {
            await (explanation ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task LoopAsync(LoopWork work, CancellationToken stop)
    {
        var (tidiedAt, interval) = (time.GetTimestamp(), MinPollInterval);
        RestoreReserve(work); // a task can fill a small disk before the first tidying
        while (true)
        {
            await wakeup.WaitAsync(interval, time, stop);
            while (requests.TryDequeue(out var request))
            {
                await work.TryAsync("freeing disk space for a writer", () => ServeAsync(request.Demand, stop), stop);
                request.Done.SetResult();
            }

            if (time.GetElapsedTime(tidiedAt) >= PollInterval - MinPollInterval)
            {
                tidiedAt = time.GetTimestamp();
                await TidyAsync(work, stop);
            }

            if (explanation is { IsCompleted: true } measured)
                await work.TryAsync("measuring the data root", () => ReportAsync(measured), stop);
            interval = PollInterval;
            await work.TryAsync("freeing disk space", async () =>
            {
                await StepAsync(stop);
                if (Disk is var disk && DiskFloor.Fits(disk))
                    interval = DiskFloor.PollInterval(disk, MinPollInterval, PollInterval);
            }, stop);
        }
    }

    private async Task RequestAsync(SpaceDemand demand, CancellationToken stop)
    {
        var request = new Request(demand, new(TaskCreationOptions.RunContinuationsAsynchronously));
        requests.Enqueue(request);
        wakeup.Set();
        await request.Done.Task.WaitAsync(RequestTimeout, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void RestoreReserve(LoopWork work) => work.Try("reserving space for records", () => host.Reserve.Restore(Disk));

    private async Task TidyAsync(LoopWork work, CancellationToken stop)
    {
        RestoreReserve(work);
        await work.TryAsync("limiting the logs of ended tasks", () => parts.Logs.StepAsync(host.Settings.TaskLogs, stop), stop);
        if (host.Settings.Cleanup is not { } marks)
            return;
        await work.TryAsync("deleting the sources of moves", () => host.Volumes.Sources.FreeUntilAsync(d => !marks.IsHigh(d), stop), stop);
        await work.TryAsync("removing images of old versions", () => history.StepAsync(marks.MinAge, marks.IsHigh(Disk), stop), stop);
    }

    private async Task ServeAsync(SpaceDemand demand, CancellationToken stop)
    {
        if (host.Settings.Cleanup is not { } marks || demand.IsMetBy(Disk))
            return;
        if (refused is { } last && time.GetElapsedTime(last.At) < last.Pause && demand.Bytes >= last.Demand.Bytes)
            return;
        await FreeAsync(marks, demand, stop);
        refused = demand.IsMetBy(Disk) ? null : new(time.GetTimestamp(), Disk, RefusalTime) { Demand = demand };
    }

    private async Task StepAsync(CancellationToken stop)
    {
        var disk = Disk;
        if (host.Settings.Cleanup is not { } marks || (!marks.IsHigh(disk) && DiskFloor.Fits(disk)))
        {
            Clear();
            return;
        }

        if (blocked is { } last && time.GetElapsedTime(last.At) < last.Pause && (DiskFloor.Fits(disk) || !DiskFloor.Fits(last.Disk)))
            return;
        var (began, retry) = (time.GetTimestamp(), TimeSpan.FromTicks(Math.Min(RetryInterval.Ticks, marks.MinAge.Ticks)));
        blocked = new(began, disk, retry); // in case the pass fails
        var pass = await FreeAsync(marks, SpaceDemand.None, stop);
        var floorRetry = TimeSpan.FromTicks(Math.Min(time.GetElapsedTime(began).Ticks * FloorRetryFactor, RetryInterval.Ticks));
        disk = Disk;
        if (!marks.IsHigh(disk))
        {
            Clear();
            return;
        }

        blocked = new(time.GetTimestamp(), disk, DiskFloor.Fits(disk) ? retry : floorRetry);
        Explain(pass, disk, stop);
    }

    private async Task<CleanupPass> FreeAsync(CleanupMarks marks, SpaceDemand demand, CancellationToken stop)
    {
        await host.Volumes.Sources.FreeUntilAsync(disk => !marks.IsHigh(disk) && demand.IsMetBy(disk), stop);
        var (deployed, askedAt) = (host.Images.Content.Deployed.List(), time.GetUtcNow());
        var cluster = await askCluster(isShortOfSpace: true, stop);
        var needs = new ImageNeeds(cluster.Needed)
        {
            OldVersions = cluster.OldVersions,
            Marks = deployed.ConvertAll(mark => ObsoleteImagePlan.WithoutKeptTags(host.Images.Content.Catalog.State, mark)),
        };
        var pass = new CleanupPass(parts, marks, cluster, needs, new(askedAt, marks.MinAge)
        {
            RemovesBuildCache = host.Settings.BuildCache is not null, DisposableTasks = cluster.DisposableTasks,
        });
        await pass.FreeAsync(demand, stop);
        return pass;
    }

    private void Explain(CleanupPass pass, FileSystemUsage disk, CancellationToken stop)
    {
        if (explanation is not null)
            return;
        if (explained is { Disk: var known } last && time.GetElapsedTime(last.At) < last.Pause
            && Math.Abs(disk.AvailableBytes - known.AvailableBytes) <= disk.Bytes / 100
            && Math.Abs(disk.AvailableInodes - known.AvailableInodes) <= disk.Inodes / 100)
            return;
        explained = new(time.GetTimestamp(), disk, ExplanationTime);
        wakeup.SetAfter(explanation = pass.ExplainAsync(stop));
    }

    private async Task ReportAsync(Task<string> measured)
    {
        explanation = null;
        var message = await measured;
        if (explained is not null)
            host.Conditions.Set(ConditionTypes.CleanupBlocked, dataRoot, message);
    }

    private void Clear()
    {
        if (explained is not null)
            host.Conditions.Set(ConditionTypes.CleanupBlocked, dataRoot, null);
        (blocked, explained) = (null, null);
    }

    private sealed record Request(SpaceDemand Demand, TaskCompletionSource Done);

    /// <summary>The disk at the end of some work, and the time until that work is done again.</summary>
    private sealed record Attempt(long At, FileSystemUsage Disk, TimeSpan Pause)
    {
        internal SpaceDemand Demand { get; init; } = SpaceDemand.None;
    }
}
