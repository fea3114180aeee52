using System.Collections.Immutable;
using Google.Protobuf;
using Orchestrator.Files;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Build.Context;
using Orchestrator.Worker.Images.Build.Progress;
using Orchestrator.Worker.Images.Build.Results;
using Orchestrator.Worker.Images.BuildKit.Messages;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>A build client with a BuildKit session: files, secrets and credentials are requested when the build needs them.</summary>
internal sealed class SessionClient(ClientSession session, ClientFolders folders, IProgress<BuildEvent> events) : IBuildClient
{
    private const string DockerHub = "registry-1.docker.io";

    /// <summary>The client wants to be asked about every source.</summary>
    internal bool HasPolicy { get; init; }

    public ICacheFolders Caches { get; init; } = new UploadedCaches([]);

    public async Task<UnpackedContext> ContextAsync(
        BuildRequest request, string folder, BlobStore blobs, ContextCache contexts, CancellationToken stop)
    {
        var (remote, source) = request.Remote is null ? default : await RemoteAsync(request, request.Remote, folder, blobs, stop);
        var named = await UnpackedContext.FetchNamedAsync(request, this, folder, blobs, stop);
        foreach (var (name, local) in folders.Named)
            named.Add(new(name, await NamedAsync(name, local, folder, stop)));
        if (remote is not null && !folders.HasOwnDockerfile)
            return await Task.Run(() =>
                UnpackedContext.Create(remote, request.DockerfilePath, null, named, stop) with { Source = source }, stop);

        var (text, ignored) = await DockerfileAsync(request.DockerfilePath, folder, stop);
        if (remote is not null)
            return await Task.Run(() =>
                UnpackedContext.Create(remote, request.DockerfilePath, text, named, stop) with { Source = source }, stop);
        ignored ??= await TextAsync(new(folders.Context, "[internal] load .dockerignore") { Path = ".dockerignore" }, folder, stop) ?? "";
        var folderRequest = new FolderRequest(folders.Context, "[internal] load build context")
        {
            Excluded = DockerIgnore.Parse(ignored), Space = blobs.Space,
        };
        if (folders.Key.Length == 0)
        {
            var read = await folders.ReadAsync(folderRequest, folder, events, stop);
            return new() { Files = new([read.Path], null), Dockerfile = text, Named = UnpackedContext.FoldersOf(named) };
        }
        var kept = contexts.Take($"{folders.Key}/{folders.Context}");
        try
        {
            var read = await folders.ReadAsync(folderRequest with { Into = kept.Folder }, folder, events, stop);
            kept.Size = read.Size;
            kept.Sent = kept.Sent is { } before && before.Digest == read.Digest ? before : new(read.Digest);
            var files = new BuildFiles([kept.Folder], null) { Copies = kept.Sent.Copies };
            return new() { Files = files, Dockerfile = text, Named = UnpackedContext.FoldersOf(named), Kept = kept };
        }
        catch
        {
            kept.Dispose();
            throw;
        }
    }

    public async Task<byte[]?> SecretAsync(string name, CancellationToken stop)
    {
        if (!session.Has(SessionMethods.Secret))
            return null;
        try
        {
            return (await session.Calls.CallAsync(SessionMethods.Secret, new() { Id = name }, stop: stop)).Data.ToByteArray();
        }
        catch (RpcException e) when (e.Status is RpcStatus.NotFound or RpcStatus.Unimplemented)
        {
            return null;
        }
        catch (RpcException e)
        {
            // Clients have no distinct status code for an unknown secret.
            return e.Detail.Contains("not found", StringComparison.Ordinal)
                ? null
                : throw new FormatException($"the client cannot give the secret {name}: {e.Detail}", e);
        }
    }

    public async Task<AgentSocket?> AgentAsync(string name, string folder, CancellationToken stop)
    {
        if (!session.Has(SessionMethods.ForwardAgent))
            return null;
        try
        {
            await session.Calls.CallAsync(SessionMethods.CheckAgent, new() { Id = name }, stop: stop);
        }
        catch (RpcException e)
        {
            return e.Detail.Contains("unset ssh forward key", StringComparison.Ordinal)
                ? null
                : throw new FormatException($"the client cannot forward the SSH agent {name}: {e.Detail}", e);
        }
        var call = new RpcCallOptions { Metadata = RpcMetadata.Empty.With("buildkit.ssh.id", name) };
        return new(folder, (requests, ends) => session.Calls
            .DuplexAsync(SessionMethods.ForwardAgent, requests.Select(r => new Chunk { Data = ByteString.CopyFrom(r) }), call, ends)
            .Select(response => response.Data.ToByteArray()));
    }

    public async Task AllowAsync(string source, CancellationToken stop)
    {
        if (!HasPolicy)
            return;
        var asked = new PolicyRequest
        {
            Platform = new() { Os = HostPlatform.Os, Architecture = HostPlatform.Architecture },
            Source = new() { Source = new() { Identifier = source } },
        };
        var response = await session.Calls.CallAsync(SessionMethods.CheckPolicy, asked, stop: stop);
        if (response.Question is not null || response.Decision is { Action: not (0 or 1) })
            throw ImageException.Invalid(
                $"the client's policy needs more than the name of {source}, which orch cannot give: build with --policy disabled=true");
        if (response.Decision is { Action: 1 } denied)
            throw ImageException.Invalid(
                $"source {source} not allowed by policy{string.Concat(denied.Reasons.Select(r => $": {r.Text}"))}");
    }

    public async Task<RegistryAuth> CredentialsAsync(string registry, CancellationToken stop)
    {
        if (!session.Has(SessionMethods.Credentials))
            return RegistryAuth.Anonymous;
        try
        {
            var given = await session.Calls.CallAsync(
                SessionMethods.Credentials, new() { Host = registry == "docker.io" ? DockerHub : registry }, stop: stop);
            if (given.Secret.Length == 0)
                return RegistryAuth.Anonymous;
            return given.User.Length == 0
                ? new() { IdentityToken = given.Secret }
                : new() { Username = given.User, Password = given.Secret };
        }
        catch (RpcException e)
        {
            throw new ImageException(ImageFault.Denied, $"the client cannot give its credentials for {registry}: {e.Detail}", e);
        }
    }

    public Task<Stream> OpenOutputAsync(int output, CancellationToken stop)
    {
        if (!session.Has(SessionMethods.WriteFile))
            throw NoOutput();
        var call = ForOutput(output);
        return Task.FromResult<Stream>(
            new ClientFile(parts => session.Calls.DuplexAsync(SessionMethods.WriteFile, parts, call, stop), stop));
    }

    public async Task SendFilesAsync(int output, ImmutableArray<ViewNode> folders, CancellationToken stop)
    {
        if (!session.Has(SessionMethods.WriteFiles))
            throw NoOutput();
        var sender = new FileSender(folders);
        try
        {
            await sender.RunAsync(session.Calls.DuplexAsync(SessionMethods.WriteFiles, sender.SendAsync(stop), ForOutput(output), stop));
        }
        catch (Exception e) when (e is RpcException or IOException)
        {
            throw ImageException.Invalid($"the files cannot be written on the client: {(e as RpcException)?.Detail ?? e.Message}");
        }
    }

    private static ImageException NoOutput() => ImageException.Invalid("the client has no place for the build's output");

    /// <summary>All files are sent at once, which clients must know before they delete others in the folder.</summary>
    private static RpcCallOptions ForOutput(int output) =>
        new()
        {
            Metadata = RpcMetadata.Empty.With("buildkit-attachable-exporter-id", $"{output}").With("buildkit-exporter-multi-platform", "1"),
        };

    /// <summary>Copies a named context without the files that its own ignore file excludes, and returns the folder.</summary>
    private async Task<string> NamedAsync(string name, string local, string folder, CancellationToken stop)
    {
        var ignored = await TextAsync(new(local, null) { Path = ".dockerignore" }, folder, stop) ?? "";
        var folderRequest = new FolderRequest(local, $"[context {name}] load from client") { Excluded = DockerIgnore.Parse(ignored) };
        return (await folders.ReadAsync(folderRequest, folder, events, stop)).Path;
    }

    /// <summary>The text of the Dockerfile, and of the ignore file that is only for it.</summary>
    private async Task<(string Text, string? Ignored)> DockerfileAsync(string path, string folder, CancellationToken stop)
    {
        var folderRequest = new FolderRequest(folders.Dockerfile, $"[internal] load build definition from {path}") { Path = path };
        var text = await TextAsync(folderRequest, folder, stop);
        if (text is null && Path.GetFileName(path) == "Dockerfile")
            text = await TextAsync(folderRequest with { Title = null, Path = path[..^"Dockerfile".Length] + "dockerfile" }, folder, stop);
        return text is null
            ? throw ImageException.Invalid($"failed to read dockerfile: open {path}: no such file or directory")
            : (text, await TextAsync(folderRequest with { Title = null, Path = path + ".dockerignore" }, folder, stop));
    }

    /// <summary>The text of one file of the client; null: it has no such file.</summary>
    private async Task<string?> TextAsync(FolderRequest folderRequest, string folder, CancellationToken stop) =>
        UnpackedContext.Read(new([(await folders.ReadAsync(folderRequest, folder, events, stop)).Path]), folderRequest.Path!);

    private Task<(string? Folder, Material? Source)> RemoteAsync(
        BuildRequest request, string url, string folder, BlobStore blobs, CancellationToken stop)
    {
        const string step = "[internal] load remote build context";
        return events.RunAsync(step, step, async () =>
        {
            var top = StageFolders.New(folder, "context");
            Material? source = null;
            if (url.StartsWith("http://buildkit-session/", StringComparison.Ordinal))
            {
                await using var sent = new UploadStream(session, new Uri(url), stop);
                await UnpackedContext.UnpackAsync(sent, top, blobs, stop);
            }
            else
            {
                await AllowAsync(url, stop);
                source = await UnpackedContext.FetchAsync(url, this, request.DockerfilePath, top, blobs, stop);
            }
            return ((string?)top, source);
        });
    }
}
