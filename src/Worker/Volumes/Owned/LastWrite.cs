using Orchestrator.Linux;

namespace Orchestrator.Worker.Volumes.Owned;

/// <summary>Finds the time at which an application has last changed a volume.</summary>
internal static class LastWrite
{
    /// <summary>A shared folder's server writes there by itself.</summary>
    private const string ServerIndex = ".glusterfs";

    /// <summary>The start of 1970 for a tree without files. A program can set a file's mtime ahead, but not its ctime.</summary>
    internal static Task<DateTimeOffset> FindAsync(string tree, CancellationToken stop) => Task.Run(() => Find(tree, stop), stop);

    private static DateTimeOffset Find(string tree, CancellationToken stop)
    {
        var last = 0L;
        var left = new Stack<string>(TreeSize.Names(tree).Where(name => name != ServerIndex).Select(name => $"{tree}/{name}"));
        while (left.TryPop(out var path))
        {
            stop.ThrowIfCancellationRequested();
            if (FileOps.Status(path) is not { } status)
                continue;
            var changed = Math.Min(status.ModifiedSeconds, status.ChangedSeconds);
            last = Math.Max(last, changed + 1); // rounded up, so that the gap covers the write
            if (status.Kind == FileKind.Directory)
                TreeSize.Names(path).ForEach(name => left.Push($"{path}/{name}"));
        }

        return DateTimeOffset.FromUnixTimeSeconds(last);
    }
}
