using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Build.Caches;

/// <summary>
/// The caches of <c>POST /build</c>, whose client cannot be called. It sends each folder as a named context. For a new cache it gives an
/// image's name in place of the folder, and then saves and removes that image.
/// </summary>
/// <param name="folders">The paths of the named contexts on this host.</param>
internal sealed class UploadedCaches(IEnumerable<KeyValuePair<string, string>> folders) : ICacheFolders
{
    public Task ReadAsync(string folder, string digest, BlobWriter to, CancellationToken stop) => Task.Run(
        () =>
        {
            var sent = new LayeredView([.. folders.Where(f => f.Key == folder).Select(f => f.Value)]);
            if (sent.Find($"blobs/{Digests.PathOf(digest)}") is not { Status.Kind: FileKind.Regular } blob)
                throw ImageException.Bad($"the folder does not have {digest}");
            using var file = FileOps.OpenForReading(blob.HostPath);
            file.CopyTo(to);
        },
        stop);

    public Task WriteAsync(string folder, StoredImage cache, ImageStorage content, CancellationToken stop) =>
        Task.Run(() => content.Publish([(cache, [ImageReference.Parse(folder)])], content.Now), stop);
}
