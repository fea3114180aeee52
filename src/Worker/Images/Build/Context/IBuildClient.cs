using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Build.Caches;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Context;

/// <summary>
/// Provides the files and secrets of a build's client. Either all of them came with the request (<see cref="UploadBuildClient"/>), or the
/// client is asked during the build.
/// </summary>
internal interface IBuildClient
{
    /// <summary>The folders with exported caches. They can be used after <see cref="ContextAsync"/>.</summary>
    ICacheFolders Caches { get; }

    /// <summary>Gets the build context and the Dockerfile.</summary>
    /// <param name="folder">The build's temporary folder.</param>
    /// <exception cref="ImageException">The context cannot be read or fetched, or has no Dockerfile.</exception>
    Task<UnpackedContext> ContextAsync(BuildRequest request, string folder, BlobStore blobs, ContextCache contexts, CancellationToken stop);

    /// <summary>A secret; null: the client has none with this name.</summary>
    Task<byte[]?> SecretAsync(string name, CancellationToken stop);

    /// <summary>A socket on this host that leads to an SSH agent; null: the client has no agent with this name.</summary>
    /// <param name="folder">A temporary folder of the step.</param>
    /// <exception cref="FormatException">The agent cannot be used.</exception>
    Task<AgentSocket?> AgentAsync(string name, string folder, CancellationToken stop);

    /// <summary>Asks whether the build may use an image (<c>docker-image://NAME</c>), a URL or a Git repository.</summary>
    /// <exception cref="ImageException">The client's policy denies it.</exception>
    Task AllowAsync(string source, CancellationToken stop);

    /// <summary>The credentials for a registry.</summary>
    Task<RegistryAuth> CredentialsAsync(string registry, CancellationToken stop);

    /// <summary>Opens a file on the client for a result of the build. Closing it waits until the client has stored everything.</summary>
    /// <param name="output">The number of the output in the request.</param>
    Task<Stream> OpenOutputAsync(int output, CancellationToken stop);

    /// <summary>Copies files into a folder of the client.</summary>
    /// <param name="output">The number of the output in the request.</param>
    /// <param name="folders">Folders with their paths below that folder, in ordinal order; an empty path means the folder itself.</param>
    Task SendFilesAsync(int output, ImmutableArray<ViewNode> folders, CancellationToken stop);
}
