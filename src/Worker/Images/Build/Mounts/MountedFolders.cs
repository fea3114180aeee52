using System.Collections.Immutable;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Images.Build.Mounts;

/// <summary>An overlay mount of folders on the host, for as long as a step uses it. What the step writes there is lost.</summary>
internal sealed class MountedFolders : IDisposable
{
    private MountedFolders(string path) => Path = path;

    internal string Path { get; }

    /// <param name="folders">Top first.</param>
    /// <param name="scratch">An empty folder for the mount point and, if <paramref name="upper"/> is null, for what the step
    /// writes.</param>
    /// <param name="upper">The folder that keeps what the step writes, on the same file system as <paramref name="scratch"/>.</param>
    internal static MountedFolders Open(ImmutableArray<string> folders, string scratch, string? upper = null)
    {
        string Made(string name) => Directory.CreateDirectory(System.IO.Path.Combine(scratch, name)).FullName;
        var (merged, work) = (Made("merged"), Made("work"));
        upper ??= Made("upper");
        new OverlayMount(folders.IsEmpty ? [Made("empty")] : folders, upper, work).Mount(merged);
        return new(merged);
    }

    public void Dispose() => Linux.Mounts.Unmount(Path);
}
