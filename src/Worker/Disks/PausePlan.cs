using System.Globalization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Engine.Disks;
using Orchestrator.Worker.Eviction;

namespace Orchestrator.Worker.Disks;

/// <summary>Decides which containers are paused for a disk's bytes or inodes, and when they are resumed.</summary>
internal static class PausePlan
{
    /// <summary>The writers to pause now.</summary>
    /// <param name="growth">That of these writers, by their ids and subjects.</param>
    /// <param name="loss">The fall of the free amount since the last look at the disk. Twice as much may go until the pause.</param>
    internal static List<DiskWriter> Choose(IReadOnlyList<DiskWriter> writers, GrowthHistory growth, DiskAmount disk, long loss)
    {
        var growing = growth.Growing.Select(consumer => consumer.Key).ToHashSet(StringComparer.Ordinal);
        var expectedFree = disk.Free - (2 * loss);
        return
        [
            .. from writer in writers
               where disk.IsBelowFloor && expectedFree < LimitOf(writer, disk)
               where growing.Contains(writer.Id) || writer.Volumes.Any(volume => growing.Contains(volume.Path))
               where writer is { IsPaused: false, WasPausedForDisk: false }
               where writer.PreviewStack is not null || (writer.Subject == growth.Cause && EndangersVolume(writer, writers))
               select writer,
        ];
    }

    /// <summary>Finds the writer that has brought the disk below its floor. Null if no writer has.</summary>
    internal static DiskWriter? FindCause(IReadOnlyList<DiskWriter> writers, GrowthHistory growth, DiskAmount disk) =>
        disk.IsBelowFloor ? writers.Where(writer => writer.Subject == growth.Cause).MaxBy(writer => writer.Usage.Bytes) : null;

    /// <summary>Whether the disk has enough room to resume the writer. The distance from its limit keeps it from flapping.</summary>
    internal static bool MayResume(DiskWriter writer, DiskAmount disk) => disk.Free >= NeededBy(writer, disk);

    /// <summary>
    /// Whether a paused writer may run until the disk falls again. Only that shows whether it has finished, and would delete its files.
    /// </summary>
    /// <param name="taken">The fall during its last trial; null before the first.</param>
    internal static bool MayTry(DiskWriter writer, DiskAmount disk, long? taken) =>
        disk.Total == 0 || disk.Free > (taken is { } last ? 2 * last : LimitOf(writer, disk) / 2);

    /// <summary>Whether the writer has had its share, so that its next trial is the last.</summary>
    internal static bool IsAtLimit(DiskWriter writer, DiskAmount disk) => disk.Free < LimitOf(writer, disk);

    /// <summary>The condition's message. It has no size that moves, because each new text is an entry in the cluster's log.</summary>
    internal static string Explain(DiskWriter writer, DiskAmount bytes)
    {
        var name = ShellQuoting.Quote(writer.Container);
        var subject = $"{(writer.IsFolder ? "the shared folder" : writer.Service is null ? "container" : "a task of service")} {writer.Subject}";
        var needed = string.Create(CultureInfo.InvariantCulture, $"{(NeededBy(writer, bytes) >> 20) + 1} MiB");
        var paused = $"It is paused, and keeps its files. It resumes when the disk has {needed} and enough inodes free";
        var isPaused = writer is { IsPaused: true, WasPausedForDisk: true };
        if (writer.PreviewStack is { } stack)
        {
            var fate = writer.IsFolder ? $"Its writers are paused on all nodes until the disk has {needed} and enough inodes free"
                : isPaused ? paused : "It runs on";
            return $"{subject} belongs to a preview, and was {(writer.IsFolder ? "growing" : "writing")} when the disk reached its floor. "
                + $"{fate}. \"orch stack rm --volumes {ShellQuoting.Quote(stack)}\" deletes the preview with its data";
        }

        var removal = writer.Service is null
            ? $"\"orch rm --force {name}\" on that node deletes the container with those files"
            : $"\"orch service update --force {ShellQuoting.Quote(writer.Service)}\" replaces the task, and those files are lost";
        var state = isPaused ? $"{paused}, or after \"orch unpause {name}\" on that node" : "It runs on";
        return $"{subject} has filled the disk with files outside its volumes. {state}. \"orch cp\" saves files, and {removal}";
    }

    /// <summary>A preview stops at the floor. Other programs may use most of it, because temporary files that fit do no harm.</summary>
    private static long LimitOf(DiskWriter writer, DiskAmount disk) => writer.PreviewStack is null ? disk.Floor / 4 : disk.Floor;

    private static long NeededBy(DiskWriter writer, DiskAmount disk) => LimitOf(writer, disk) + (disk.Floor * 3 / 4);

    /// <summary>For the writer's own service, a pause is no better than a full disk.</summary>
    private static bool EndangersVolume(DiskWriter writer, IReadOnlyList<DiskWriter> all) =>
        all.Any(other => other is { HasVolume: true, PreviewStack: null } && other.Subject != writer.Subject);
}
