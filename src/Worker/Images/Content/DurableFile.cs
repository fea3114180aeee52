using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Worker.Images.Content;

/// <summary>Replaces a file atomically, and returns when the replacement is synced to disk.</summary>
internal static class DurableFile
{
    /// <param name="suffix">Names the file until it is complete. Two writers of the same file need two suffixes.</param>
    internal static void Write(string path, ReadOnlySpan<byte> content, string suffix = ".new")
    {
        AtomicFile.Replace(path, content, suffix: suffix);
        FileOps.SyncDirectory(Path.GetDirectoryName(path)!);
    }
}
