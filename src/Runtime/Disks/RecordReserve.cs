using Orchestrator.Linux;

namespace Orchestrator.Runtime.Disks;

/// <summary>
/// Files that reserve bytes and inodes for the agent's records, so that a task can be replaced and a volume moved on a full disk. The space
/// is only lent: the writer that has filled the disk would take it otherwise. Thread-safe.
/// </summary>
/// <param name="folder">Below the data root.</param>
public sealed class RecordReserve(string dataRoot, string folder)
{
    private const int Files = 64;
    private const long MaxBytes = 8 << 20;

    /// <summary>A large disk needs no reserve while it has this many times its floor.</summary>
    private const int MaxFloors = 20;

    private readonly Lock guard = new();
    private int loans;
    private bool isComplete;

    /// <summary>Creates the missing files while the disk is above its floor.</summary>
    public void Restore(FileSystemUsage disk)
    {
        if (!DiskFloor.Fits(disk) || DiskFloor.Fits(disk, MaxFloors * DiskFloor.Bytes(disk), MaxFloors * DiskFloor.Inodes(disk)))
            return;
        lock (guard)
        {
            if (loans == 0 && !isComplete)
                Fill(disk);
        }
    }

    /// <summary>Frees the reserve until the result is disposed. Null: the disk has enough space without it.</summary>
    public IDisposable? Lend()
    {
        var disk = FileSystemUsage.Read(dataRoot);
        var isFull = disk.AvailableBytes < SizeOn(disk) || (disk.Inodes > 0 && disk.AvailableInodes < Files);
        lock (guard)
        {
            if (loans == 0 && !(isFull && Directory.Exists(folder)))
                return null;
            isComplete = false;
            Array.ForEach(Directory.GetFiles(folder), File.Delete);
            loans++;
            return new Loan(this, disk);
        }
    }

    private static long SizeOn(FileSystemUsage disk) => Math.Min(DiskFloor.Bytes(disk) / 4, MaxBytes);

    private void Return(FileSystemUsage disk)
    {
        lock (guard)
        {
            if (--loans == 0)
                Fill(disk);
        }
    }

    private void Fill(FileSystemUsage disk)
    {
        var length = SizeOn(disk) / Files;
        try
        {
            Directory.CreateDirectory(folder);
            for (var number = 0; number < Files; number++)
            {
                var path = Path.Combine(folder, FormattableString.Invariant($"{number}"));
                if (new FileInfo(path) is { Exists: true } known && known.Length == length)
                    continue;
                using var file = File.OpenHandle(path, FileMode.Create, FileAccess.Write, preallocationSize: length);
                RandomAccess.SetLength(file, length);
            }

            isComplete = true;
        }
        catch (Exception full) when (full is IOException or UnauthorizedAccessException)
        {
            // The reserve has as much as the disk has left, and gets the rest when there is space again.
        }
    }

    private sealed class Loan(RecordReserve reserve, FileSystemUsage disk) : IDisposable
    {
        public void Dispose() => reserve.Return(disk);
    }
}
