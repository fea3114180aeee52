using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Linux.Tracing;

namespace Orchestrator.Worker.Volumes.Replication.Tracking;

/// <summary>
/// Reads the events of one file system into a <see cref="WriteTable"/>, on a thread of its own. It ends for good with its last log, or as
/// soon as an event may be missing. Thread-safe.
/// </summary>
internal sealed class DeviceWrites : IDisposable
{
    /// <summary>The table never forgets a mapping, so a new one replaces it.</summary>
    private const int MaxMappedFiles = 1 << 20;

    private readonly Lock gate = new();
    private readonly FileWriteEvents events;
    private readonly WriteTable table;
    private readonly Task reader;
    private readonly List<FileWrite> probed = [];
    private ulong? probeInode;
    private bool hasEnded;

    /// <exception cref="IOException">The kernel does not report writes there.</exception>
    internal DeviceWrites(string folder, ulong device)
    {
        events = new(folder, Take);
        table = new(events.ReportsDirectEnd, FileWriteEvents.Now);
        reader = BlockingWork.Start(Read, CancellationToken.None);
        try
        {
            // Only now, so that a mapping is either listed or reported.
            foreach (var inode in WritableMappings.List(device))
                TryUse(current => current.Add(new(WriteKind.Mapped, inode, 0, long.MaxValue, FileWriteEvents.Now)));
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Runs an action on the table with all events so far. False: it has ended.</summary>
    internal bool TryUse(Action<WriteTable>? use)
    {
        if (reader.IsFaulted)
            reader.GetAwaiter().GetResult();
        lock (gate)
        {
            if (!TryDrain())
                return false;
            use?.Invoke(table);
            return true;
        }
    }

    /// <summary>As <see cref="TryUse"/>, and also asks each CPU, which costs too much for every file.</summary>
    internal bool IsComplete()
    {
        lock (gate)
        {
            if (!hasEnded && !events.SeesAll())
                Dispose();
            return TryDrain();
        }
    }

    internal bool Covers(SafeFileHandle file) => events.Covers(file);

    internal void Remove(Dictionary<ulong, BlockSet?> log)
    {
        lock (gate)
        {
            if (table.Logs.Remove(log) && table.Logs.Count == 0)
                Dispose();
        }
    }

    /// <summary>Runs the <see cref="WriteProbe"/>. Calls do not overlap.</summary>
    internal void Probe(string folder)
    {
        using var file = UnnamedFile.Create(folder);

        // The end of the inode's former file must reach the table, and the probe's mapping must not.
        TryUse(_ => probeInode = Inodes.Status(file).Inode);
        try
        {
            WriteProbe.Run(events, file, TakeProbed);
        }
        finally
        {
            TryUse(_ => probeInode = null);
        }
    }

    public void Dispose()
    {
        lock (gate)
        {
            if (!hasEnded)
                events.Wake();
            hasEnded = true;
        }
    }

    private FileWrite[] TakeProbed()
    {
        lock (gate)
        {
            FileWrite[] taken = TryDrain() ? [.. probed] : throw new IOException("the kernel reports writes faster than they are read");
            probed.Clear();
            return taken;
        }
    }

    private void Take(FileWrite write)
    {
        if (write.Inode == probeInode)
            probed.Add(write);
        else
            table.Add(write);
    }

    private bool TryDrain()
    {
        lock (gate)
        {
            var now = FileWriteEvents.Now;
            if (!hasEnded && (!events.Drain() || table.MappedFiles > MaxMappedFiles))
                Dispose();
            table.Expire(now);
            return !hasEnded;
        }
    }

    private void Read()
    {
        try
        {
            while (TryDrain())
                events.Wait();
        }
        finally
        {
            Dispose();
            events.Dispose();
        }
    }
}
