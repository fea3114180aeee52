using Orchestrator.Linux;
using Orchestrator.Runtime.Disks;
using Orchestrator.Worker.Engine.Disks;
using Orchestrator.Worker.Eviction;

namespace Orchestrator.Worker.Disks;

/// <summary>The history of one disk. Its bytes and its inodes are judged apart. For one loop.</summary>
internal sealed class WatchedDisk(string path)
{
    private static readonly TimeSpan FillingInterval = TimeSpan.FromMilliseconds(10), MinInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(5);

    private GrowthHistory bytes = new(), inodes = new();

    /// <summary>The look before the last.</summary>
    private FileSystemUsage earlier;

    internal string Folder => path;

    /// <summary>As of the last <see cref="Read"/>.</summary>
    internal FileSystemUsage Usage { get; private set; }

    internal DiskCapacity Capacity => DiskCapacity.From(Usage);

    /// <summary>Whether the free space has changed so much that the writers have to be measured.</summary>
    internal bool HasMoved => HasMovedSince(bytes, Capacity.Bytes) || HasMovedSince(inodes, Capacity.Inodes);

    /// <summary>The time until the next look.</summary>
    internal TimeSpan Interval =>
        DiskFloor.PollInterval(Usage, Losses.Bytes > DiskFloor.MinStride ? FillingInterval : MinInterval, MaxInterval);

    private (long Bytes, long Inodes) Losses => (
        Math.Max(0, earlier.AvailableBytes - Usage.AvailableBytes), Math.Max(0, earlier.AvailableInodes - Usage.AvailableInodes));

    internal void Read() => (earlier, Usage) = (Usage, FileSystemUsage.Read(path));

    /// <summary>Records a measurement. Returns the writers to pause, and those that explain why the disk is below its floor.</summary>
    internal (List<DiskWriter> ToPause, List<DiskWriter> Causes) Judge(TimeSpan now, List<DiskWriter> writers)
    {
        var disk = Capacity;
        bytes = Record(bytes, disk.Bytes, usage => usage.Bytes);
        inodes = Record(inodes, disk.Inodes, usage => usage.Inodes);
        var toPause = PausePlan.Choose(writers, bytes, disk.Bytes, Losses.Bytes)
            .Union(PausePlan.Choose(writers, inodes, disk.Inodes, Losses.Inodes));
        DiskWriter?[] causes = [PausePlan.FindCause(writers, bytes, disk.Bytes), PausePlan.FindCause(writers, inodes, disk.Inodes)];
        return ([.. toPause], [.. causes.OfType<DiskWriter>()]);

        GrowthHistory Record(GrowthHistory before, DiskAmount amount, Func<TreeUsage, long> size) =>
            GrowthPlan.Next(before, new(now, amount.Free, DiskWriter.ListConsumers(writers, size)), amount.Floor);
    }

    internal bool MayResume(DiskWriter writer) =>
        PausePlan.MayResume(writer, Capacity.Bytes) && PausePlan.MayResume(writer, Capacity.Inodes);

    private static bool HasMovedSince(GrowthHistory history, DiskAmount amount) =>
        history.Samples is not [.., var last] || GrowthPlan.HasMoved(last.Free, amount.Free, amount.Floor);
}
