using Orchestrator.Linux;
using Orchestrator.Manager;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Roots;

/// <summary>Checks whether one file system of the data root takes writes, with a file of one block in a folder.</summary>
/// <param name="Uses">The <see cref="DiskUses"/> of the file system, separated by commas.</param>
internal sealed record DiskProbe(string Folder, string Uses)
{
    internal const string FileName = DataRootNames.Probe;

    /// <summary>A whole page, which the kernel need not read first.</summary>
    private const int BlockBytes = 4096;

    /// <summary>One probe for each file system. The folders of the volumes and the journal may be mounts, or links.</summary>
    internal static List<DiskProbe> List(string dataRoot)
    {
        DiskProbe[] all =
        [
            new(dataRoot, DiskUses.DataRoot), new(Path.Combine(dataRoot, "volumes"), DiskUses.Volumes),
            new(ManagerHost.JournalDirectory(dataRoot), DiskUses.Journal),
        ];
        List<DiskProbe> found = [];
        foreach (var probe in all)
        {
            var device = DeviceOf(probe.Folder) ?? DeviceOf(dataRoot);
            if (found.FindIndex(known => DeviceOf(known.Folder) == device) is >= 0 and var index)
                found[index] = found[index] with { Uses = $"{found[index].Uses},{probe.Uses}" };
            else
                found.Add(probe);
        }

        return found;
    }

    /// <summary>Whether a process of the host waits for a disk at this instant.</summary>
    internal static bool IsAnyDiskAwaited() =>
        KernelFile.ReadOrNull("/proc/stat")?.Contains("\nprocs_blocked 0\n", StringComparison.Ordinal) == false;

    /// <summary>Runs on a thread of its own, which a hung disk holds for as long as it hangs.</summary>
    /// <param name="writes">False: the check asks only the file system, and costs the disk nothing.</param>
    /// <returns>The fault, as in <c>the disk of PATH is read-only</c>; null if there is none.</returns>
    /// <exception cref="LinuxException">The check has failed for another reason than the disk.</exception>
    internal Task<string?> CheckAsync(bool writes) => OnOwnThreadAsync(() => Check(writes));

    /// <summary>Reads the file's block from the device, and not from the page cache. It does not complete while the device hangs.</summary>
    /// <exception cref="LinuxException">The read has failed.</exception>
    internal Task<bool> CanReadAsync() => OnOwnThreadAsync(() => FileBlocks.ReadDirect(Path.Combine(Folder, FileName)) > 0);

    /// <summary>Null if the error is not that of a failed disk.</summary>
    internal static string? Describe(int errno) => errno switch
    {
        Errno.EROFS => "is read-only",
        Errno.EIO or Errno.ENXIO or Errno.ENODEV => "has I/O errors",
        Errno.EUCLEAN or Errno.EBADMSG => "has a damaged file system",
        _ => null,
    };

    private static Task<T> OnOwnThreadAsync<T>(Func<T> work) => Task.Factory.StartNew(
        work, CancellationToken.None, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
        TaskScheduler.Default);

    private static ulong? DeviceOf(string folder) => Directory.Exists(folder) ? FileOps.Status($"{folder}/.")?.Device : null;

    private string? Check(bool writes)
    {
        try
        {
            using var file = FileOps.OpenSynced(Path.Combine(Folder, FileName));
            if (writes)
                FileBlocks.Write(file, new byte[BlockBytes], 0);
            else
                FileBlocks.WriteNothing(file);
            return null;
        }
        catch (LinuxException e) when (e.Errno is Errno.ENOSPC or Errno.EDQUOT or Errno.ENOENT)
        {
            return null; // a full disk has a condition of its own, and the journal's folder ends with the manager's role
        }
        catch (LinuxException e) when (Describe(e.Errno) is { } fault)
        {
            return $"the disk of {Folder} {fault}";
        }
    }
}
