using Orchestrator.Linux;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Disks;

namespace Orchestrator.Worker.Disks;

/// <summary>
/// Lets writers that are paused for the disk run in short steps. One that fits so reaches its end, and no pause waits for room that only
/// the paused program could make. For one loop.
/// </summary>
internal sealed class WriterTrials(ContainerHost containers, TimeProvider time)
{
    /// <summary>A fall by this part of the floor ends a trial.</summary>
    private const int StepsInFloor = 64;

    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(1), PollInterval = TimeSpan.FromMilliseconds(1);

    /// <summary>The last trial of each container, until the disk has room for it again.</summary>
    private readonly Dictionary<string, Trial> trials = new(StringComparer.Ordinal);

    /// <summary>Call it when the disk has room for the writers that are not listed.</summary>
    internal void KeepOnly(IReadOnlyCollection<string> ids)
    {
        foreach (var id in trials.Keys.Except(ids, StringComparer.Ordinal).ToList())
            trials.Remove(id);
    }

    /// <summary>Returns true if the writer has had a trial, and has taken nothing. It is paused again in any case.</summary>
    internal async Task<bool> IsQuietAsync(DiskWriter writer, IReadOnlyList<WatchedDisk> disks, CancellationToken stop)
    {
        var (last, before) = (trials.GetValueOrDefault(writer.Id), Read(disks));
        var hasRoom = before.TrueForAll(
            disk => PausePlan.MayTry(writer, disk.Bytes, last?.Bytes) && PausePlan.MayTry(writer, disk.Inodes, last?.Inodes));
        if (last is { WasLast: true } || !hasRoom || !await containers.Pauses.TryThawAsync(writer.Id, WatchAsync, stop))
            return false;
        var falls = before.Zip(Read(disks)).ToList();
        trials[writer.Id] = new(
            falls.Max(disk => disk.First.Bytes.Free - disk.Second.Bytes.Free),
            falls.Max(disk => disk.First.Inodes.Free - disk.Second.Inodes.Free),
            WasLast: before.Exists(disk => PausePlan.IsAtLimit(writer, disk.Bytes) || PausePlan.IsAtLimit(writer, disk.Inodes)));
        return !HaveFallen();

        bool HaveFallen() => before.Zip(Read(disks))
            .Any(disk => HasFallen(disk.First.Bytes, disk.Second.Bytes) || HasFallen(disk.First.Inodes, disk.Second.Inodes));

        async Task WatchAsync()
        {
            for (var began = time.GetTimestamp(); !HaveFallen() && time.GetElapsedTime(began) < QuietTime;)
                await Task.Delay(PollInterval, time, stop);
        }
    }

    private static bool HasFallen(DiskAmount before, DiskAmount now) =>
        now.IsBelowFloor && before.Free - now.Free > now.Floor / StepsInFloor;

    private static List<DiskCapacity> Read(IEnumerable<WatchedDisk> disks) =>
        [.. disks.Select(disk => DiskCapacity.From(FileSystemUsage.Read(disk.Folder)))];

    /// <summary>The fall of the free bytes and inodes during a trial.</summary>
    private sealed record Trial(long Bytes, long Inodes, bool WasLast);
}
