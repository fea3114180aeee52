using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>The folders of a client that hold exported caches. Failures are of the type <see cref="ImageException"/>.</summary>
internal interface ICacheFolders
{
    /// <summary>Copies a blob. The caller checks its digest.</summary>
    Task ReadAsync(string folder, string digest, BlobWriter to, CancellationToken stop);

    /// <summary>Gives the client a cache, which it enters into the folder's index.</summary>
    Task WriteAsync(string folder, StoredImage cache, ImageStorage content, CancellationToken stop);
}
