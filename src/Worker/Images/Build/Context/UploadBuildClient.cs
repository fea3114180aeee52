using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Results;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Context;

/// <summary>The client of <c>POST /build</c>: everything came with the request.</summary>
/// <param name="earlier">The files that an earlier build sent, in place of the request's context.</param>
internal sealed class UploadBuildClient(BuildRequest request, ContextCache.Lease? earlier = null) : IBuildClient
{
    private IReadOnlyDictionary<string, byte[]> secrets = new Dictionary<string, byte[]>();

    public ICacheFolders Caches { get; private set; } = new UploadedCaches([]);

    public async Task<UnpackedContext> ContextAsync(
        BuildRequest request, string folder, BlobStore blobs, ContextCache contexts, CancellationToken stop)
    {
        if (earlier is { Sent: SentArchive sent } kept)
        {
            var fetched = await UnpackedContext.FetchNamedAsync(request, this, folder, blobs, stop);
            return FromLease(kept, sent) with { Named = UnpackedContext.FoldersOf(fetched) };
        }

        var extras = await ExtrasAsync(stop);
        secrets = extras.Secrets;
        if (request.Remote is null && extras.Folders.Count == 0)
        {
            var others = await UnpackedContext.FetchNamedAsync(request, this, folder, blobs, stop);
            return await SentAsync(extras.Dockerfile, blobs, contexts, stop) with { Named = UnpackedContext.FoldersOf(others) };
        }

        var top = StageFolders.New(folder, "context");
        Material? source = null;
        if (request.Remote is { } remote)
            source = await UnpackedContext.FetchAsync(remote, this, request.DockerfilePath, top, blobs, stop);
        else
            await UnpackedContext.UnpackAsync(request.Context, top, blobs, stop);
        var main = extras.Folders.Count == 0 ? top : Directory.CreateDirectory(Path.Combine(top, "0")).FullName;
        var named = extras.Folders
            .Select((name, i) => KeyValuePair.Create(name, Directory.CreateDirectory(Path.Combine(top, $"{i + 1}")).FullName)).ToList();
        Caches = new UploadedCaches(named);
        named.AddRange(await UnpackedContext.FetchNamedAsync(request, this, folder, blobs, stop));
        return await Task.Run(
            () => UnpackedContext.Create(main, request.DockerfilePath, extras.Dockerfile, named, stop) with { Source = source }, stop);
    }

    /// <summary>
    /// Unpacks the context. If an earlier build had the same one, its folder is used instead: the time of a build that the cache has would
    /// go into thousands of small files.
    /// </summary>
    /// <param name="dockerfile">The Dockerfile, if it is not in the context.</param>
    private async Task<UnpackedContext> SentAsync(string? dockerfile, BlobStore blobs, ContextCache contexts, CancellationToken stop)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var archive = await Spool.ReceiveAsync(request.Context, blobs, "the build context", stop, hash);
        ReadOnlySpan<string> chosen = dockerfile is null ? [request.DockerfilePath] : [request.DockerfilePath, dockerfile];
        var digest = BuildCache.Key(Convert.ToHexStringLower(hash.GetHashAndReset()), chosen);
        return await Task.Run(
            () =>
            {
                if (contexts.TakeSame(s => s.Digest == digest) is { Sent: SentArchive before } same)
                {
                    same.Sent = request.ContextMark is null ? before : before with { Mark = request.ContextMark };
                    return FromLease(same, before) with { Kept = same };
                }

                var kept = contexts.New(string.Join('\n', [request.ContextMark is null ? "sent" : "marked", .. request.Tags]));
                try
                {
                    UnpackedContext.Unpack(archive, kept.Folder, blobs, stop);
                    var text = UnpackedContext.Create(kept.Folder, request.DockerfilePath, dockerfile, [], stop).Dockerfile;
                    var sent = new SentArchive(digest, text, request.ContextMark);
                    (kept.Sent, kept.Size) = (sent, new FileInfo(archive.Path).Length);
                    return FromLease(kept, sent) with { Kept = kept };
                }
                catch
                {
                    kept.Dispose();
                    throw;
                }
            },
            stop);
    }

    private static UnpackedContext FromLease(ContextCache.Lease kept, SentArchive sent) =>
        new() { Files = new([kept.Folder], null) { Copies = sent.Copies }, Dockerfile = sent.Dockerfile };

    public Task<byte[]?> SecretAsync(string name, CancellationToken stop) => Task.FromResult(secrets.GetValueOrDefault(name));

    public Task<AgentSocket?> AgentAsync(string name, string folder, CancellationToken stop)
    {
        if (!request.SshAgents.TryGetValue(name, out var socket))
            return Task.FromResult<AgentSocket?>(null);
        return FileOps.Status(socket) is { Kind: FileKind.Socket }
            ? Task.FromResult<AgentSocket?>(new(folder, (requests, ends) => AgentSocket.CallAsync(socket, requests, ends)))
            : throw new FormatException($"--ssh {name}: {socket} is not a socket on the daemon's host");
    }

    public Task AllowAsync(string source, CancellationToken stop) =>
        request.RemoteRefusal is { } refusal && !source.StartsWith("docker-image://", StringComparison.Ordinal)
            ? throw ImageException.Invalid(refusal)
            : Task.CompletedTask;

    public Task<RegistryAuth> CredentialsAsync(string registry, CancellationToken stop) =>
        Task.FromResult(request.Credentials.GetValueOrDefault(registry) ?? RegistryAuth.Anonymous);

    public Task<Stream> OpenOutputAsync(int output, CancellationToken stop) => throw NoOutput();

    public Task SendFilesAsync(int output, ImmutableArray<ViewNode> folders, CancellationToken stop) => throw NoOutput();

    private static ImageException NoOutput() =>
        ImageException.Invalid("POST /build makes images only: orch build --output writes other results on the client");

    private async Task<BuildExtras> ExtrasAsync(CancellationToken stop)
    {
        if (request.ExtrasLength == 0)
            return new();
        var json = new byte[request.ExtrasLength];
        await request.Context.ReadExactlyAsync(json, stop);
        try
        {
            return ModelJson.Read<BuildExtras>(json);
        }
        catch (JsonException)
        {
            // The message would show a part of the text, which may be a secret.
            throw ImageException.Invalid($"what {BuildExtras.Header} announces is not the JSON of build extras");
        }
    }
}
