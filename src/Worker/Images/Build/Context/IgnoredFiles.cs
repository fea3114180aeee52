using Orchestrator.Files;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Images.Build.Context;

/// <summary>Deletes from a build context what .dockerignore excludes, because clients may send it all the same.</summary>
internal static class IgnoredFiles
{
    /// <summary>An excluded directory stays if something in it is included again.</summary>
    internal static void Remove(string folder, DockerIgnore ignore, CancellationToken stop)
    {
        if (ignore.IsEmpty)
            return;
        FileTree.DeleteWhere(folder, path =>
        {
            stop.ThrowIfCancellationRequested();
            return ignore.Excludes(path);
        });
    }
}
