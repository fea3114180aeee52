using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Replication.Reading;

/// <summary>
/// Visits a tree as a <see cref="TreeWalker"/> does, with open directories of its own. In a large tree that walker runs ahead on another
/// thread, because its system calls are half of a scan. A file's status may therefore be older than its directory's.
/// </summary>
internal sealed class PrefetchingWalker(string root, string scratch, int batchEntries = 2048) : IDisposable
{
    private readonly DirectoryStack directories = new(root);
    private readonly TreeWalker ahead = new(root, scratch);
    private List<(int Depth, string Name, InodeStatus Status)> batch = [], spare = [];
    private Task? filling;
    private bool isLastBatch;
    private int next;

    internal SafeFileHandle Root => directories.Root;

    internal int Depth { get; private set; }

    internal string Name { get; private set; } = "";

    internal InodeStatus Status { get; private set; }

    /// <summary>The entry itself if it is a directory; otherwise its parent.</summary>
    internal SafeFileHandle Directory => directories.Current!;

    /// <summary>A name was listed and then not found.</summary>
    internal bool HasMissed { get; private set; }

    /// <summary>The entry's path below the root.</summary>
    internal string Path => directories.PathOf(Depth, Name);

    internal bool MoveNext()
    {
        while (next < batch.Count || TakeBatch())
        {
            (Depth, Name, Status) = batch[next++];
            if (TryVisit())
                return true;
            HasMissed = true;
        }

        return false;
    }

    public void Dispose()
    {
        BlockingWork.Join(filling ?? Task.CompletedTask);
        ahead.Dispose();
        directories.Dispose();
    }

    /// <summary>False also for the entries below a directory that has vanished.</summary>
    private bool TryVisit()
    {
        while (directories.Depth >= Depth && Depth > 0)
            directories.Leave();
        if (directories.Depth < Depth - 1 || directories.Current is null)
            return false;
        if (Status.Kind != FileKind.Directory)
            return true;
        if (Depth > 0 && !directories.TryEnter(Name))
            return false;
        Status = Inodes.Status(Directory);
        return true;
    }

    private bool TakeBatch()
    {
        if (isLastBatch)
            return false;
        if (filling is null)
            Fill();
        else
            filling.GetAwaiter().GetResult();
        (batch, spare, next) = (spare, batch, 0);
        HasMissed |= ahead.HasMissed;
        isLastBatch = batch.Count < batchEntries;
        if (!isLastBatch)
            filling = BlockingWork.Start(Fill, CancellationToken.None);
        return batch.Count > 0;
    }

    private void Fill()
    {
        spare.Clear();
        try
        {
            while (spare.Count < batchEntries && ahead.MoveNext())
                spare.Add((ahead.Depth, ahead.Name, ahead.Status));
        }
        catch (LinuxException e)
        {
            throw ReplicationException.Explain(new LinuxException($"at /{ahead.Path}: {e.Operation}", e.Errno), root);
        }
    }
}
