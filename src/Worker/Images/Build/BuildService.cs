using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Remote;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build;

/// <summary>The build service of this host: it builds images, fetches remote contexts, and lists and prunes the build cache.</summary>
public sealed class BuildService
{
    private readonly ImageStore images;
    private readonly ImageStorage content;
    private readonly BuildStorage storage;
    private readonly HeldImages held;

    /// <param name="storage">The storage that <paramref name="images"/> was opened with.</param>
    internal BuildService(ImageStore images, BuildStorage storage)
    {
        this.images = images;
        this.storage = storage;
        content = images.Content;
        held = new(content.Pins);
    }

    internal CacheTrimLoop Trimming => storage.Trimming;

    /// <summary>
    /// Builds a Dockerfile and returns the image's ID. Errors in the Dockerfile and failing steps throw <see cref="ImageException"/>.
    /// </summary>
    internal Task<string> BuildAsync(
        BuildRequest request, IBuildRunner runner, IProgress<ProgressMessage> progress, CancellationToken stop) =>
        images.Metrics.BuildAsync(() => content.CollectOnFailureAsync(
            () => new ImageBuilder(images, storage, held, runner, progress).BuildAsync(request, stop)));

    /// <summary>
    /// Takes the files that an earlier build got under this name, for <see cref="UploadBuildClient"/>; null: they are not here.
    /// </summary>
    internal ContextCache.Lease? TakeContext(string mark) => mark.Length == 0 ? null : storage.Contexts.TakeSame(s => s.Mark == mark);

    /// <summary>Fetches a Git repository, an archive or a file into a new folder, and returns the folder.</summary>
    /// <exception cref="ImageException">It cannot be fetched.</exception>
    internal Task<string> FetchAsync(string url, CancellationToken stop) => FetchAsync(url, RemoteSource.Demand(url), stop);

    private async Task<string> FetchAsync(string url, RemoteSource source, CancellationToken stop)
    {
        var top = StageFolders.New(storage.BuildRoot, "remote");
        var folder = StageFolders.New(top, "files");
        try
        {
            await UnpackedContext.FetchAsync(url, source, "Dockerfile", folder, content.Blobs, stop);
            return folder;
        }
        catch
        {
            StageFolders.Delete(top);
            throw;
        }
    }

    /// <summary>Fetches a folder of one commit of a Git repository, with its LFS files, and deletes the files after their use.</summary>
    /// <param name="url"><c>URL#REF:FOLDER</c>. The reference may have moved on from the commit.</param>
    /// <exception cref="ImageException">They cannot be fetched.</exception>
    public Task<T> WithFolderAsync<T>(string url, string commit, Func<string, Task<T>> use, CancellationToken stop) =>
        WithCommitAsync(url, RemoteSource.Demand(url), commit, use, stop);

    /// <summary>As <see cref="WithFolderAsync"/>, with the files outside the folder too.</summary>
    /// <param name="use">Gets the top of the repository's files, and the folder in them.</param>
    public Task<T> WithRepositoryAsync<T>(string url, string commit, Func<string, string, Task<T>> use, CancellationToken stop)
    {
        var source = RemoteSource.Demand(url);
        return WithCommitAsync(url, source with { Folder = "" }, commit, root => use(root, GitCheckout.FindFolder(source, root)), stop);
    }

    private async Task<T> WithCommitAsync<T>(
        string url, RemoteSource source, string commit, Func<string, Task<T>> use, CancellationToken stop)
    {
        var fetched = FetchAsync(url, source with { Commit = commit, IsFetchedByCommit = true, HasLfsFiles = true }, stop);
        try
        {
            return await use(await fetched);
        }
        finally
        {
            await DeleteFetchedAsync(fetched);
        }
    }

    /// <summary>The commit that a Git repository's branch or tag leads to now.</summary>
    /// <param name="url"><c>URL#REF:FOLDER</c></param>
    /// <exception cref="ImageException">It is no Git repository, it cannot be reached, or it has no such branch.</exception>
    public Task<string> CommitOfAsync(string url, CancellationToken stop) => GitCheckout.CommitOfAsync(url, content.Blobs.Root, stop);

    /// <summary>Deletes the folder of <see cref="FetchAsync(string, CancellationToken)"/>.</summary>
    internal static async Task DeleteFetchedAsync(Task<string> fetched)
    {
        await ((Task)fetched).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (fetched.IsCompletedSuccessfully)
            await Task.Run(async () => StageFolders.Delete(Path.GetDirectoryName(await fetched)!));
    }

    /// <inheritdoc cref="BuildCachePruner.Prune"/>
    internal async ValueTask<PruneReport> PruneBuildCacheAsync(
        DateTimeOffset until, CancellationToken stop, CacheLimits limits = default) =>
        new([], await Task.Run(() => new BuildCachePruner(content, storage).Prune(until, limits), stop));

    /// <summary>Returns the freed bytes. Removes nothing while an image is damaged, because its layers would look unused.</summary>
    internal Task<long> TrimBuildCacheAsync(CacheLimits limits, CancellationToken stop) =>
        Task.Run(() => images.Damaged.IsEmpty ? new BuildCachePruner(content, storage).Trim(limits) : 0, stop);

    /// <inheritdoc cref="BuildCachePruner.ClearPreviews"/>
    internal Task<long> ClearPreviewCacheAsync(CancellationToken stop) =>
        Task.Run(() => images.Damaged.IsEmpty ? new BuildCachePruner(content, storage).ClearPreviews() : 0, stop);

    internal IReadOnlyList<CacheEntry> BuildCache() => new BuildCachePruner(content, storage).List();
}
