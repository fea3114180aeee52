using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Mounts;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build;

/// <summary>
/// The build storage in the data root: the build cache and the temporary folders of builds. It is created before the image store, whose
/// first garbage collection must keep the layers of cached steps.
/// </summary>
internal sealed class BuildStorage(string dataRoot, TimeProvider time) : IContentReferences
{
    private const string BuildFolder = "build";

    internal BuildCache Cache { get; } = new(Path.Combine(dataRoot, "build-cache"), time);
    internal CacheMounts CacheMounts { get; } = new(Path.Combine(dataRoot, "cache-mounts"), time);
    internal ContextCache Contexts { get; } = new(Path.Combine(dataRoot, BuildFolder), time);
    internal CacheTrimLoop Trimming { get; } = new(time);

    /// <summary>The folder with the upper directories of build steps.</summary>
    internal string BuildRoot { get; } = Path.Combine(dataRoot, BuildFolder);

    public IEnumerable<string> DiffIds => Cache.DiffIds;
    public IEnumerable<string> Blobs => Cache.Blobs;

    public void Load()
    {
        Cache.Load();
        StageFolders.Clear(BuildRoot);
    }
}
