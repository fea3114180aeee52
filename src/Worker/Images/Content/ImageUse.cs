namespace Orchestrator.Worker.Images.Content;

/// <summary>
/// The time at which each image was last used. It is the date of the blob that has the image's ID as its digest, so it outlasts the daemon
/// and can be written on a full disk.
/// </summary>
internal sealed class ImageUse(BlobStore blobs, TimeProvider time)
{
    /// <summary>The clean-up holds it from reading an image's time to the removal. So a use is seen, or finds no image.</summary>
    internal Lock Gate { get; } = new();

    internal DateTimeOffset LastOf(string id) => new(File.GetLastWriteTimeUtc(blobs.PathOf(id)), TimeSpan.Zero);

    internal void Mark(string id)
    {
        lock (Gate)
        {
            try
            {
                File.SetLastWriteTimeUtc(blobs.PathOf(id), time.GetUtcNow().UtcDateTime);
            }
            catch (IOException)
            {
                // The image is gone or the disk is read-only. In both cases the clean-up cannot remove it, and the use must go on.
            }
        }
    }
}
