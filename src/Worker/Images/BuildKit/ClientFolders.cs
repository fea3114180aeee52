using System.Collections.Immutable;
using System.Text;
using Orchestrator.Files;
using Orchestrator.Runtime.Disks;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Build.Progress;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>A request for a folder of the client, or for a part of it.</summary>
/// <param name="Name">The client's name for it.</param>
/// <param name="Title">The name of the step that reads it; null: clients see no step for it.</param>
internal sealed record FolderRequest(string Name, string? Title)
{
    /// <summary>The only file to read; null: all files.</summary>
    public string? Path { get; init; }

    public DockerIgnore Excluded { get; init; } = DockerIgnore.Nothing;

    /// <summary>A folder that may have some of the files already; null: a new one.</summary>
    public string? Into { get; init; }

    /// <summary>Null: the transfer does not wait for the clean-up.</summary>
    public SpaceRequests? Space { get; init; }
}

/// <summary>A copy of a client's folder.</summary>
/// <param name="Size">The length of its files in bytes.</param>
/// <param name="Digest">See <see cref="FileReceiver.Digest"/>.</param>
internal sealed record ReceivedFolder(string Path, long Size, string Digest);

/// <summary>The folders that a client offers to a build, by the names of the build's attributes.</summary>
internal sealed class ClientFolders(Func<string, CancellationToken, Task<ClientSession>> sessionOf)
{
    public string Context { get; init; } = "context";
    public string Dockerfile { get; init; } = "dockerfile";

    /// <summary>The client's name for its context, by which a later build recognises it; empty: it has none.</summary>
    public string Key { get; init; } = "";

    /// <summary>The Dockerfile is on the client, also if the context is not.</summary>
    public bool HasOwnDockerfile { get; init; }

    /// <summary>Named contexts, with the client's names for their folders.</summary>
    public ImmutableSortedDictionary<string, string> Named { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Copies the files into a new folder below <paramref name="folder"/>, or into the one that the request names.</summary>
    /// <exception cref="ImageException">The client has no such folder, or cannot read it.</exception>
    internal async Task<ReceivedFolder> ReadAsync(
        FolderRequest folderRequest, string folder, IProgress<BuildEvent> events, CancellationToken stop)
    {
        if (folderRequest.Title is null)
            return await ReadAsync(folderRequest, folder, (_, _) => { }, stop);
        void Report(long bytes, bool isComplete) =>
            events.Report(new StepTransfer(folderRequest.Title, $"transferring {folderRequest.Name}:", bytes, 0) { IsComplete = isComplete });
        return await events.RunAsync(folderRequest.Title, folderRequest.Title, () => ReadAsync(folderRequest, folder, Report, stop));
    }

    private async Task<ReceivedFolder> ReadAsync(
        FolderRequest folderRequest, string folder, Action<long, bool> arrived, CancellationToken stop)
    {
        var session = await sessionOf(folderRequest.Name, stop);
        if (!session.Has(SessionMethods.ReadFiles))
            throw ImageException.Invalid("the client offers no files");
        var into = folderRequest.Into ?? StageFolders.New(folder, "context");
        var receiver = new FileReceiver(
            into, folder, folderRequest.Excluded.IsEmpty ? _ => false : folderRequest.Excluded.Excludes, folderRequest.Space);
        try
        {
            await receiver.RunAsync(
                session.Calls.DuplexAsync(SessionMethods.ReadFiles, receiver.Requests, new() { Metadata = Metadata(folderRequest) }, stop),
                bytes => arrived(bytes, false));
        }
        catch (RpcException e)
        {
            throw ImageException.Invalid($"the client's folder {folderRequest.Name} cannot be read: {e.Detail}");
        }
        arrived(receiver.Received, true);
        return new(into, receiver.Size, receiver.Digest);
    }

    /// <summary>
    /// The client also describes excluded files, but is never asked for their content. It could leave them out, but expects each pattern in
    /// a header field of its own, and .NET joins fields with the same name.
    /// </summary>
    private static RpcMetadata Metadata(FolderRequest folderRequest)
    {
        var all = Add(RpcMetadata.Empty, "dir-name", folderRequest.Name);
        return folderRequest.Path is null ? all : Add(all, "followpaths", folderRequest.Path);
    }

    private static RpcMetadata Add(RpcMetadata to, string name, string value) =>
        Ascii.IsValid(value) ? to.With(name, value) : to.With(name, Uri.EscapeDataString(value)).With($"{name}-encoded", "1");
}
