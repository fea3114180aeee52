using System.Security.Cryptography;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Images.Content;

/// <summary>Writes a new blob to a temporary file and computes its digest. Only <see cref="Commit"/> adds it to the store.</summary>
internal sealed class BlobWriter : ForwardStream
{
    private readonly BlobStore store;
    private readonly Pins.Scope pins;
    private readonly string path;
    private readonly FileStream file;
    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly FreeSpaceGuard spaceGuard;
    private long length;

    internal BlobWriter(BlobStore store, string path, Pins.Scope pins)
    {
        (this.store, this.path, this.pins) = (store, path, pins);
        spaceGuard = new(store.Root, store.Space);
        file = new(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.Read, CopyBuffer.Size);
    }

    public override bool CanWrite => true;
    public override long Length => length;

    public override long Position
    {
        get => length;
        set => throw new NotSupportedException();
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        spaceGuard.Demand(buffer.Length);
        hash.AppendData(buffer);
        file.Write(buffer);
        length += buffer.Length;
    }

    /// <summary>The temporary file.</summary>
    internal string TemporaryPath => path;

    /// <summary>Writes a part at its offset. Parts may come in any order; <see cref="HashUpTo"/> follows.</summary>
    internal void WriteAt(long at, ReadOnlySpan<byte> part)
    {
        spaceGuard.Demand(part.Length);
        RandomAccess.Write(file.SafeFileHandle, part, at);
        if (at != length)
            return;
        hash.AppendData(part);
        length += part.Length;
    }

    /// <summary>Adds to the digest what was written up to a position, without a gap before it.</summary>
    internal void HashUpTo(long end)
    {
        var buffer = length < end ? new byte[CopyBuffer.Size] : [];
        while (length < end)
        {
            var read = RandomAccess.Read(file.SafeFileHandle, buffer.AsSpan(0, (int)Math.Min(buffer.Length, end - length)), length);
            hash.AppendData(buffer, 0, read > 0 ? read : throw new EndOfStreamException($"{path} is shorter than what was written to it"));
            length += read;
        }
    }

    /// <summary>Checks the digest and adds the blob to the store.</summary>
    /// <exception cref="ImageException">The content does not have the digest <paramref name="expected"/>.</exception>
    internal Blob Commit(string? expected = null)
    {
        file.Flush();
        var digest = expected?.StartsWith(Digests.Sha512, StringComparison.Ordinal) == true
            ? Sha512()
            : Digests.Compute(hash.GetHashAndReset());
        if (expected is not null && digest != expected)
            throw ImageException.Bad($"content does not match its digest: expected {expected}, but the {length} bytes have {digest}");
        pins.Add(digest);
        store.Keep(file.SafeFileHandle, path, digest);
        return new(digest, length);
    }

    public override void Flush() => file.Flush();

    /// <summary>Reads the file again: only few blobs have such a digest, and it is known only at the end which have.</summary>
    private string Sha512()
    {
        using var written = File.OpenRead(path);
        return Digests.Sha512 + Convert.ToHexStringLower(SHA512.HashData(written));
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            hash.Dispose();
            file.Dispose();
            File.Delete(path);
        }
        base.Dispose(disposing);
    }
}
