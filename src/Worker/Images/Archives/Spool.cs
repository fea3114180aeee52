using System.Security.Cryptography;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Archives;

/// <summary>
/// An incoming archive, uncompressed on disk. Entries refer to earlier and later ones, so reading them needs random access.
/// </summary>
internal sealed class Spool : IDisposable
{
    private Spool(string path) => Path = path;

    internal string Path { get; }

    /// <summary>Stores the whole stream.</summary>
    /// <param name="hash">Receives the bytes as they were sent.</param>
    internal static async Task<Spool> ReceiveAsync(
        Stream source, BlobStore blobs, string what, CancellationToken stop, IncrementalHash? hash = null)
    {
        var spool = new Spool(blobs.TemporaryPath("spool"));
        try
        {
            await FreeSpaceGuard.FillAsync(spool.Path, blobs.Space, buffer => source.ReadAsync(buffer, stop), hash, stop);
            return await Task.Run(() => ExpandAsync(spool, blobs, what, stop), stop);
        }
        catch
        {
            spool.Dispose();
            throw;
        }
    }

    internal FileStream Open() => new(Path, FileMode.Open, FileAccess.Read, FileShare.Read, CopyBuffer.Size);

    public void Dispose() => File.Delete(Path);

    private static async Task<Spool> ExpandAsync(Spool raw, BlobStore blobs, string what, CancellationToken stop)
    {
        await using var file = raw.Open();
        await using var plain = Compression.Open(file, what);
        if (ReferenceEquals(plain, file))
            return raw;
        var expanded = new Spool(blobs.TemporaryPath("spool"));
        try
        {
            await FreeSpaceGuard.FillAsync(expanded.Path, blobs.Space, buffer => new(plain.Read(buffer.Span)), null, stop);
        }
        catch
        {
            expanded.Dispose();
            throw;
        }
        raw.Dispose();
        return expanded;
    }
}
