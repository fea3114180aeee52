using System.Collections.Immutable;
using Orchestrator.Files;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Build.Remote;
using Orchestrator.Worker.Images.Build.Results;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Context;

/// <summary>The unpacked files of a build's context, and the text of its Dockerfile.</summary>
internal sealed record UnpackedContext
{
    private const string WebContext = "context";

    public required BuildFiles Files { get; init; }
    public required string Dockerfile { get; init; }

    /// <summary>The origin of the files, if they were fetched.</summary>
    public Material? Source { get; init; }

    /// <summary>Dispose of it after the build. Null: all files are in the build's temporary folder.</summary>
    public ContextCache.Lease? Kept { get; init; }

    /// <summary>The named contexts that are folders.</summary>
    public ImmutableDictionary<string, BuildFiles> Named { get; init; } = ImmutableDictionary<string, BuildFiles>.Empty;

    /// <summary>Reads the Dockerfile and the ignore file, and removes what the latter excludes.</summary>
    /// <param name="main">The folder with the unpacked context.</param>
    /// <param name="dockerfile">The text, if the context does not have the file.</param>
    /// <exception cref="ImageException">There is no Dockerfile, or one of the two files cannot be read.</exception>
    internal static UnpackedContext Create(
        string main, string path, string? dockerfile, IEnumerable<KeyValuePair<string, string>> named, CancellationToken stop)
    {
        var view = new LayeredView([main]);
        var text = dockerfile ?? Read(view, path) ?? (path == "Dockerfile" ? Read(view, "dockerfile") : null)
            ?? throw ImageException.Invalid($"Cannot locate specified Dockerfile: {path}");
        IgnoredFiles.Remove(main, DockerIgnore.Parse(Read(view, path + ".dockerignore") ?? Read(view, ".dockerignore") ?? ""), stop);
        return new() { Files = new([main], null), Dockerfile = text, Named = FoldersOf(named) };
    }

    /// <summary>The named contexts that are folders on this host.</summary>
    internal static ImmutableDictionary<string, BuildFiles> FoldersOf(IEnumerable<KeyValuePair<string, string>> named) =>
        named.ToImmutableDictionary(n => n.Key, n => new BuildFiles([n.Value], null), StringComparer.Ordinal);

    /// <summary>Fetches the named contexts that are on other hosts.</summary>
    internal static async Task<List<KeyValuePair<string, string>>> FetchNamedAsync(
        BuildRequest request, IBuildClient client, string folder, BlobStore blobs, CancellationToken stop)
    {
        var named = new List<KeyValuePair<string, string>>();
        foreach (var (name, url) in request.Contexts.Where(c => RemoteSource.Parse(c.Value) is not null))
        {
            await client.AllowAsync(url, stop);
            named.Add(new(name, StageFolders.New(folder, "context")));
            await FetchAsync(url, client, request.DockerfilePath, named[^1].Value, blobs, stop);
        }
        return named;
    }

    internal static string? Read(LayeredView view, string path) =>
        view.Find(path) is { Status.Kind: FileKind.Regular } node ? BuildFile.Read(node.HostPath, path) : null;

    internal static async Task UnpackAsync(Stream archive, string folder, BlobStore blobs, CancellationToken stop)
    {
        using var spool = await Spool.ReceiveAsync(archive, blobs, "the build context", stop);
        await Task.Run(() => Unpack(spool, folder, blobs, stop), stop);
    }

    internal static void Unpack(Spool archive, string folder, BlobStore blobs, CancellationToken stop)
    {
        using var file = archive.Open();
        using var unpacker = new LayerUnpacker(folder, WhiteoutMode.Keep, blobs.Space);
        unpacker.Unpack(new TarScanner(file), stop); // the end marker may be missing: see TarScanner
    }

    /// <summary>Fetches a repository, an archive, or a single file, which is then the Dockerfile.</summary>
    internal static async Task<Material> FetchAsync(
        string url, IBuildClient client, string dockerfile, string folder, BlobStore blobs, CancellationToken stop)
    {
        var source = RemoteSource.Demand(url);
        using var agent = source.IsGit ? await client.AgentAsync("default", Path.GetDirectoryName(folder)!, stop) : null;
        return await FetchAsync(url, source with { Agent = agent?.Address }, dockerfile, folder, blobs, stop);
    }

    /// <param name="source">The source that the URL names, or a certain commit of it.</param>
    internal static async Task<Material> FetchAsync(
        string url, RemoteSource source, string dockerfile, string folder, BlobStore blobs, CancellationToken stop)
    {
        if (source.IsGit)
        {
            var all = source.Folder.Length == 0 ? folder : StageFolders.New(Path.GetDirectoryName(folder)!, "git");
            var commit = Material.OfCommit(url, await GitCheckout.FetchAsync(source, all, checksum: null, keepHistory: false, stop));
            if (source.Folder.Length == 0)
                return commit;
            var below = GitCheckout.FindFolder(source, all);
            Directory.Delete(folder);
            Directory.Move(below, folder);
            return commit;
        }
        var downloadFolder = StageFolders.New(Path.GetDirectoryName(folder)!, "web");
        var path = Path.Combine(downloadFolder, WebContext);
        await HttpDownload.FetchAsync(source.Url, path, checksum: null, blobs.Space, stop);
        var fetched = await Material.OfFileAsync(url, path, stop);
        if (await Task.Run(() => CopySelection.IsArchive(path), stop))
        {
            await using var archive = File.OpenRead(path);
            await UnpackAsync(archive, folder, blobs, stop);
        }
        else
        {
            File.Move(path, Path.Combine(folder, Path.GetFileName(dockerfile)));
        }

        return fetched;
    }
}
