using Orchestrator.Runtime.Logs;

namespace Orchestrator.Worker.Engine.Containers.Logs;

/// <summary>
/// The files of one log: <c>x.log</c> is being written, <c>x.log.1</c> came before it, and so on; each may be compressed.
/// </summary>
internal static class LogFiles
{
    /// <summary>Opens all files that exist, the oldest first. An open file stays the same when it is rotated.</summary>
    internal static List<LogSegment> OpenAll(string path)
    {
        var parts = new List<LogSegment>();
        var missing = 0;
        // Starts with the newest file. A file that is rotated during the loop appears again under the next number and is recognised. During
        // a rotation one number can be missing; two missing numbers mean the end.
        for (var i = 0; missing < 2; i++)
        {
            var part = LogSegment.TryOpen(LogRotation.NameOf(path, i));
            missing = part is null ? missing + 1 : 0;
            if (part is null)
                continue;
            if (parts.Exists(p => p.IsSame(part)))
                Close(part);
            else
                parts.Add(part);
        }

        parts.Reverse();
        return parts;
    }

    /// <summary>The file that follows this one, when it has been rotated away; null while it is the newest.</summary>
    /// <param name="path">The newest file of the log.</param>
    /// <param name="isKept">False: rotation has deleted the file, and perhaps newer ones as well.</param>
    internal static LogSegment? Next(string path, LogSegment current, out bool isKept)
    {
        var all = OpenAll(path);
        var at = all.FindLastIndex(p => p.IsSame(current));
        isKept = at >= 0;
        // If rotation has deleted the file, the oldest existing one is next.
        var next = at + 1 < all.Count ? all[at + 1] : null;
        foreach (var other in all.Where(p => p != next))
            Close(other);
        return next;
    }

    internal static void Close(LogSegment part) => part.DisposeAsync().AsTask().GetAwaiter().GetResult();
}
