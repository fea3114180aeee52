using Microsoft.Win32.SafeHandles;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Linux;

/// <summary>
/// A path shortened to fit PATH_MAX. The kernel refuses paths above 4 KiB, but containers can create them step by step. Such a path is
/// replaced by one that begins at an open directory in its middle.
/// </summary>
internal readonly struct ShortenedPath : IDisposable
{
    private const int MaxLength = 4095; // PATH_MAX without the zero at the end

    /// <summary>The bytes reserved for the path of an open directory.</summary>
    private const int PrefixLength = 32;

    /// <summary>The number of characters that are opened at once. Each has at most 3 bytes.</summary>
    private const int StepLength = (MaxLength - PrefixLength) / 3 - 2;

    private readonly SafeFileHandle? folder;

    private ShortenedPath(string path, SafeFileHandle? folder) =>
        (Text, this.folder) = (folder is null ? path : $"{FileOps.PathOf(folder)}/{path}", folder);

    /// <summary>Leads to the same file until this is disposed.</summary>
    internal string Text { get; }

    internal static ShortenedPath For(string path)
    {
        SafeFileHandle? opened = null;
        while (FindSplit(path) is > 0 and var cut)
        {
            var above = path[..cut] + "/."; // follows a link at its end
            try
            {
                var next = opened is null ? FileOps.OpenDirectory(above) : FileOps.OpenDirectory(opened, above);
                opened?.Dispose();
                (opened, path) = (next, path[cut..].TrimStart('/'));
            }
            catch (LinuxException)
            {
                path = above; // the caller fails at the same component, and handles that error
            }
        }

        return new(path, opened);
    }

    /// <summary>
    /// The index at which an overlong path can be split; 0: the path is short enough, or one of its names is too long itself.
    /// </summary>
    internal static int FindSplit(string path) =>
        path.Length <= StepLength || FileNames.Bytes(path).Length <= MaxLength - PrefixLength
            ? 0
            : Math.Max(0, path.LastIndexOf('/', StepLength));

    public void Dispose() => folder?.Dispose();
}
