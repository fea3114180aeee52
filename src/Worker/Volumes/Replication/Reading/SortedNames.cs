using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication.Format;

namespace Orchestrator.Worker.Volumes.Replication.Reading;

/// <summary>
/// The names of a directory in ordinal order, each once. A large directory is sorted in runs on the disk, which are merged.
/// </summary>
internal sealed class SortedNames(string scratch, int maxInMemory = 32_768) : IDisposable
{
    private readonly List<string> names = [];
    private readonly List<long> runs = [];
    private PriorityQueue<ChunkReader, string>? merge;
    private SafeFileHandle? file;
    private ChunkWriter? output;
    private int next;
    private string? last;

    internal void Load(SafeFileHandle directory)
    {
        try
        {
            FileTree.ReadNames(directory, Add);
        }
        catch (LinuxException e) when (e.Errno == Errno.ENOENT && Inodes.Status(directory).Links == 0)
        {
            // The directory was removed after it had been opened, so it is empty.
        }

        if (file is null)
        {
            names.Sort(StringComparer.Ordinal);
            return;
        }

        WriteRun();
        output!.Flush();
        merge = new(StringComparer.Ordinal);
        foreach (var position in runs)
            Advance(ChunkReader.FromFile(file, "a sorted directory").Seek(position));
    }

    /// <summary>Null after the last name.</summary>
    internal string? Next()
    {
        // A directory that changes while it is listed may give a name twice.
        while (Take() is { } name)
        {
            if (name != last)
                return last = name;
        }

        return null;
    }

    public void Dispose() => file?.Dispose();

    private string? Take()
    {
        if (merge is null)
            return next < names.Count ? names[next++] : null;
        if (merge.TryDequeue(out var run, out var name))
            Advance(run);
        return name;
    }

    private void Advance(ChunkReader run)
    {
        if (run.ReadText() is { Length: > 0 } name)
            merge!.Enqueue(run, name);
    }

    private void Add(string name)
    {
        names.Add(name);
        if (names.Count == maxInMemory)
            WriteRun();
    }

    private void WriteRun()
    {
        output ??= ChunkWriter.ToFile(file = UnnamedFile.Create(scratch));
        runs.Add(output.Position);
        names.Sort(StringComparer.Ordinal);
        names.ForEach(output.WriteText);
        output.WriteText("");
        names.Clear();
    }
}
