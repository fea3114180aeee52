namespace Orchestrator.Shared.Hosting;

/// <summary>Replaces small files atomically: after a crash, or on a full disk, a file has its old or its new content.</summary>
public static class AtomicFile
{
    /// <summary>Read and written by its owner alone, as files with secrets must be.</summary>
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>
    /// Writes the content to disk before it replaces the old one. Only a sync of the directory makes the replacement itself survive a power
    /// cut.
    /// </summary>
    /// <param name="mode">The new file's permissions; null: those that the process gives to its files.</param>
    /// <param name="suffix">Names the file until it is complete. Processes that may write at the same time need suffixes of their
    /// own.</param>
    public static void Replace(string path, ReadOnlySpan<byte> content, UnixFileMode? mode = null, string suffix = ".new") =>
        Write(path, content, mode, suffix, toDisk: true);

    /// <summary>
    /// For files that are written often. After a power cut the file may be empty or hold zeros, so its reader must tolerate that.
    /// </summary>
    /// <param name="suffix">As for <see cref="Replace"/>.</param>
    /// <param name="mode">As for <see cref="Replace"/>.</param>
    public static void ReplaceUnsynced(string path, ReadOnlySpan<byte> content, string suffix = ".new", UnixFileMode? mode = null) =>
        Write(path, content, mode, suffix, toDisk: false);

    private static void Write(string path, ReadOnlySpan<byte> content, UnixFileMode? mode, string suffix, bool toDisk)
    {
        var next = path + suffix;
        if (mode is not null)
            File.Delete(next); // a leftover would keep its own permissions
        try
        {
            using (var file = PrivateFiles.Create(next, FileMode.Create, mode))
            {
                file.Write(content);
                file.Flush(toDisk);
            }

            File.Move(next, path, overwrite: true);
        }
        catch
        {
            File.Delete(next);
            throw;
        }
    }
}
