using System.Security.Cryptography;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.Unpack;

/// <summary>Reads an uncompressed layer up to the limit for layers, and computes its diff ID.</summary>
internal sealed class LayerStream(Stream inner, string what) : ForwardStream
{
    /// <summary>tar pads an archive to whole records, of 10 KiB unless the user asks for more.</summary>
    private const long MaxPadding = 64 << 20;

    private readonly IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private long length;

    public override bool CanRead => true;

    internal string Digest() => Digests.Compute(hash.GetHashAndReset());

    /// <summary>Reads the padding after the tar's end marker, because the digest includes it.</summary>
    internal void Drain()
    {
        Span<byte> rest = stackalloc byte[16 * 1024];
        for (var end = length; Read(rest) > 0;)
        {
            if (length - end > MaxPadding)
                throw ImageException.Bad($"{what} has more than {MaxPadding >> 20} MB after the end of its archive");
        }
    }

    public override int Read(Span<byte> buffer)
    {
        var read = inner.Read(buffer);
        hash.AppendData(buffer[..read]);
        length += read;
        return length <= FreeSpaceGuard.MaxLayerBytes ? read : throw FreeSpaceGuard.TooLarge(what);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            hash.Dispose();
            inner.Dispose();
        }
        base.Dispose(disposing);
    }
}
