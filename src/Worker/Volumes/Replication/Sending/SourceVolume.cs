using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;
using Orchestrator.Worker.Volumes.Replication.Reading;
using Orchestrator.Worker.Volumes.Replication.Tracking;

namespace Orchestrator.Worker.Volumes.Replication.Sending;

/// <summary>A volume's data with its work folder: all that the copies of one sender share.</summary>
internal sealed class SourceVolume(string data, string work, WriterFreeze freeze, TimeProvider time, CopyLimits limits)
{
    private const string ManifestsPrefix = "manifests-";

    /// <summary>The manifests of a received copy that got no copy for so long are deleted.</summary>
    private static readonly TimeSpan ManifestLifetime = TimeSpan.FromDays(8);

    private readonly Lock gate = new();
    private bool? canClone;

    internal string Data => data;

    internal string Work => work;

    /// <summary>A copy is one pass over data whose writers have stopped, and writes nothing to this disk.</summary>
    internal bool IsReadOnly { get; private init; }

    /// <summary>The folder for a scan's files without a name: the names of a large directory, and a large table of hard links.</summary>
    internal string Scratch => IsReadOnly ? "/dev/shm" : work;

    internal WriterFreeze Freeze => freeze;

    internal FreezeHistory History { get; } = new(time, limits);

    internal TimeProvider Time { get; } = time;

    internal CopyLimits Limits { get; } = limits;

    /// <summary>The file system has reflinks, and has refused none for this volume.</summary>
    internal bool CanClone => canClone ??= ProbeClone();

    /// <summary>Null: the sender does not track writes.</summary>
    internal VolumeWrites? Writes { get; init; }

    /// <summary>The last freeze read and hashed the changed files, and ended in time.</summary>
    internal bool HasHashedInTime { get; set; }

    internal bool HasFullDisk => new SpaceGuard(data).AvailableBytes < Limits.MaxMemorySpoolBytes;

    /// <summary>A file without a name for the changes of one instant, and the most that it may take.</summary>
    internal (SafeFileHandle File, long MaxBytes) CreateSpool() => HasFullDisk
        ? (CurrentProcess.MemoryFile("spool"), Math.Min(Limits.MaxSpoolBytes, Limits.MaxMemorySpoolBytes))
        : (UnnamedFile.Create(work), Math.Min(Limits.MaxSpoolBytes, new SpaceGuard(work).AvailableBytes));

    internal SourceVolume AsReadOnly() => new(data, work, freeze, Time, Limits) { Writes = Writes, IsReadOnly = true };

    internal TreeScanner Scanner(ScanMode mode, ScanWrites? writes = null, string? root = null) =>
        new(root ?? data, Scratch, mode, Limits.Settling) { Writes = writes };

    internal ReplicationException SpoolFull(long maxBytes) => new(
        $"the changes of one instant need more than {SpaceGuard.Describe(maxBytes)} in {work}: "
        + (maxBytes < Limits.MaxSpoolBytes
            ? "free some space on that disk"
            : "the volume changes faster than it is copied. Raise the rate limit, or put the data root on xfs or btrfs"))
    {
        IsWorthRetrying = true,
    };

    /// <summary>Does without reflinks from now on, as for a file for which btrfs has copy-on-write turned off.</summary>
    internal ReplicationException RefuseClones()
    {
        canClone = false;
        return new($"a file in {data} cannot be cloned; the next copy reads it instead") { IsWorthRetrying = true };
    }

    /// <summary>
    /// The cached manifests of a received copy. They hold for one boot: they are never synced, and a power cut can leave a file with new
    /// data and its former ctime.
    /// </summary>
    internal ManifestFolder OpenManifests(long key)
    {
        var boot = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
        var folder = Path.Combine(work, ManifestsPrefix + boot);
        if (IsReadOnly)
            return new(folder, key) { IsReadOnly = true };
        lock (gate)
        {
            DirectoryStack.CreatePrivate(work);
            DirectoryStack.CreatePrivate(folder);
            var all = Directory.GetDirectories(work, ManifestsPrefix + "*");
            foreach (var other in all.Where(d => !d.EndsWith(boot, StringComparison.Ordinal)))
                FileTree.Delete(other);
            var expired = (TimeProvider.System.GetUtcNow() - ManifestLifetime).UtcDateTime;
            foreach (var file in Directory.GetFiles(folder).Where(file => File.GetLastWriteTimeUtc(file) < expired))
                File.Delete(file);
            return new(folder, key);
        }
    }

    private bool ProbeClone()
    {
        using var from = UnnamedFile.Create(DirectoryStack.CreatePrivate(work));
        using var to = UnnamedFile.Create(work);
        return FileBlocks.TryClone(from, to, 0);
    }
}
