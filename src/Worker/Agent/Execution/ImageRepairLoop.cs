using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Repair;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>
/// Checks and repairs the images whose tasks keep failing on this node, one at a time. No task waits for it: the restart policy starts
/// the next one as usual. An image that stays damaged is a condition of the node, and so is a recent repair.
/// </summary>
internal sealed class ImageRepairLoop(ImageRepair repair, NodeConditions conditions, TimeProvider time)
{
    /// <summary>The errors of the tasks blame the program, so the true cause stays visible beside them.</summary>
    private static readonly TimeSpan RepairReportTime = TimeSpan.FromHours(1);

    /// <summary>A dropped failure only delays a check until the next one.</summary>
    private readonly Mailbox<ServiceTask> failed = new(1024, OverflowPolicy.DropNewest);

    private readonly Dictionary<string, SuspectImage> suspects = new(StringComparer.Ordinal);

    /// <summary>The end of the report of each repaired image.</summary>
    private readonly Dictionary<string, TimeSpan> repaired = new(StringComparer.Ordinal);

    private readonly long began = time.GetTimestamp();

    private TimeSpan Now => time.GetElapsedTime(began);

    /// <summary>Called with each status of a task.</summary>
    internal void Observe(ServiceTask task, ServiceTaskStatus status)
    {
        if (ImageRepairPlan.MayBeOfImage(status))
            failed.TrySend(task);
    }

    /// <param name="loginOf">Returns the credentials that a task's service has now.</param>
    internal async Task RunAsync(Func<ServiceTask, RegistryAuth> loginOf, CancellationToken stop)
    {
        try
        {
            while (true)
            {
                CountFailures();
                ForgetRemovedImages();
                var reportEnds = ReportRepairs();
                var next = suspects.Where(known => ImageRepairPlan.FindDueTime(known.Value) is not null)
                    .OrderBy(known => known.Value.NotBefore).FirstOrDefault();
                var wait = next.Value?.NotBefore - Now;
                if (wait <= TimeSpan.Zero)
                    suspects[next.Key] = await CheckAsync(next.Key, next.Value!, loginOf(next.Value!.LastTask), stop);
                else
                    await WaitAsync(new[] { wait, reportEnds }.Min(), stop);
            }
        }
        finally
        {
            conditions.SetAll(ConditionTypes.ImageDamaged, []);
            conditions.SetAll(ConditionTypes.ImageRepaired, []);
        }
    }

    private void CountFailures()
    {
        while (failed.Reader.TryRead(out var task))
        {
            var image = task.Spec.ContainerSpec?.Image ?? "";
            var known = suspects.GetValueOrDefault(image) ?? new(task);
            suspects[image] = known with { LastTask = task, Failures = known.Failures + 1 };
        }
    }

    private void ForgetRemovedImages()
    {
        foreach (var image in suspects.Keys.Where(image => repair.FindId(image) is null).ToList())
        {
            suspects.Remove(image);
            conditions.Set(ConditionTypes.ImageDamaged, image, null);
        }
    }

    /// <summary>Returns the time until the next report ends; null if there is none.</summary>
    private TimeSpan? ReportRepairs()
    {
        var now = Now;
        foreach (var image in repaired.Where(report => report.Value <= now).Select(report => report.Key).ToList())
            repaired.Remove(image);
        conditions.SetAll(ConditionTypes.ImageRepaired, repaired.Keys.Select(image =>
            (image, $"image {image} was damaged on this node, and has been repaired: check the disk and the kernel log (dmesg)")));
        return repaired.Count == 0 ? null : repaired.Values.Min() - now;
    }

    private async Task<SuspectImage> CheckAsync(string image, SuspectImage suspect, RegistryAuth login, CancellationToken stop)
    {
        var start = Now;
        try
        {
            var hasRepaired = await repair.RunAsync(image, login, stop);
            conditions.Set(ConditionTypes.ImageDamaged, image, null);
            if (hasRepaired)
                repaired[image] = Now + RepairReportTime;
            return hasRepaired ? ImageRepairPlan.AfterRepair(suspect) : ImageRepairPlan.AfterSoundCheck(suspect, Now, Now - start);
        }
        catch (Exception failure) when (!stop.IsCancellationRequested && !LoopWork.EndsProcess(failure))
        {
            conditions.Set(ConditionTypes.ImageDamaged, image, Describe(image, failure.Message));
            return ImageRepairPlan.AfterFailure(suspect, Now);
        }
    }

    /// <summary>Returns when a task has failed, or after the timeout.</summary>
    private async Task WaitAsync(TimeSpan? timeout, CancellationToken stop)
    {
        using var deadline = new Deadline(timeout ?? Timeout.InfiniteTimeSpan, time, stop);
        try
        {
            await failed.Reader.WaitToReadAsync(deadline.Token);
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            // A check is due.
        }
    }

    private string Describe(string image, string reason) =>
        $"image {image} has a damaged layer, which the node keeps trying to repair. Load the image again with \"orch load\" on this node "
        + "or on a manager, or deploy a new build. If no service needs the image, run "
        + $"\"orch image rm --force {ImageIds.Short(repair.FindId(image) ?? image)}\" on this node. The last attempt failed: {reason}";
}
