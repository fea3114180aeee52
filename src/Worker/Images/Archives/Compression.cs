using System.Buffers.Binary;
using System.IO.Compression;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;
using SharpCompress.Common;
using SharpCompress.Compressors.BZip2;
using SharpCompress.Compressors.LZMA;
using SharpCompress.Compressors.Lzw;
using SharpCompress.Compressors.Xz;

namespace Orchestrator.Worker.Images.Archives;

/// <summary>The compression format of an archive or layer.</summary>
internal enum CompressionKind
{
    None,
    Gzip,
    Zstd,
    Xz,
    Bzip2,

    /// <summary>From here on: kinds that tar reads and Docker does not.</summary>
    Lzip,
    Lzma,
    Compress,
}

/// <summary>Recognises a stream's compression by its first bytes.</summary>
internal static class Compression
{
    private const int MagicLength = 6;
    private const SharpCompress.Compressors.CompressionMode Decompress = SharpCompress.Compressors.CompressionMode.Decompress;

    /// <summary>As <see cref="Open"/>, for a stream that can be read only once. The result owns that stream.</summary>
    internal static Stream OpenForward(Stream once, string what)
    {
        var head = new byte[MagicLength];
        var read = once.ReadAtLeast(head, head.Length, throwOnEndOfStream: false);
        return Expand(new PrefixedStream(head.AsMemory(0, read), once), KindOf(head.AsSpan(0, read)), what);
    }

    /// <summary>Returns the uncompressed stream; the stream itself if it is not compressed.</summary>
    internal static Stream Open(Stream seekable, string what) => Expand(seekable, KindOf(seekable), what);

    /// <summary>Returns the stream's compression without changing its position.</summary>
    internal static CompressionKind KindOf(Stream seekable)
    {
        Span<byte> magic = stackalloc byte[MagicLength];
        var start = seekable.Position;
        var read = seekable.ReadAtLeast(magic, magic.Length, throwOnEndOfStream: false);
        seekable.Position = start;
        return KindOf(magic[..read]);
    }

    private static CompressionKind KindOf(ReadOnlySpan<byte> magic) =>
        magic.StartsWith((ReadOnlySpan<byte>)[0x1f, 0x8b]) ? CompressionKind.Gzip
        : magic.StartsWith((ReadOnlySpan<byte>)[0x28, 0xb5, 0x2f, 0xfd]) ? CompressionKind.Zstd
        : magic.StartsWith((ReadOnlySpan<byte>)[0xfd, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', 0]) ? CompressionKind.Xz
        : magic.StartsWith("BZh"u8) ? CompressionKind.Bzip2
        : magic.StartsWith("LZIP\u0001"u8) ? CompressionKind.Lzip
        : magic is [0x5d, 0, 0, not 0, 0, _] or [0x5d, 0, 0, 0, > 0 and <= 4, _] ? CompressionKind.Lzma // a dictionary up to 64 MiB
        : magic is [0x1f, 0x9d, ..] ? CompressionKind.Compress
        : CompressionKind.None;

    private static Stream Expand(Stream stream, CompressionKind kind, string what) => kind switch
    {
        CompressionKind.Gzip => new Uncompressed(stream, () => new GZipStream(stream, CompressionMode.Decompress), what),
        CompressionKind.Zstd => new Uncompressed(stream, () => Zstd(stream, what), what),
        CompressionKind.Xz => new Uncompressed(stream, () => new XZStream(new Counted(stream)), what),
        CompressionKind.Bzip2 => new Uncompressed(stream, () => new BZip2Stream(stream, Decompress, decompressConcatenated: true), what),
        CompressionKind.Lzip => new Uncompressed(stream, () => new LZipStream(stream, Decompress), what),
        CompressionKind.Lzma => new Uncompressed(stream, () => Lzma(stream), what),
        CompressionKind.Compress => new Uncompressed(stream, () => new LzwStream(stream), what),
        _ => stream,
    };

    /// <summary>The header has five bytes of settings, and the uncompressed length or -1.</summary>
    private static LzmaStream Lzma(Stream stream)
    {
        var header = new byte[13];
        stream.ReadExactly(header);
        return new(header[..5], stream, -1, BinaryPrimitives.ReadInt64LittleEndian(header.AsSpan(5)));
    }

    private static ZstdStream Zstd(Stream stream, string what)
    {
        try
        {
            return new(stream);
        }
        catch (DllNotFoundException e)
        {
            throw new ImageException(
                ImageFault.Compression, $"{what} is compressed with zstd, but the library libzstd.so.1 is not installed; install it (on Debian and Ubuntu: apt-get install libzstd1)", e);
        }
    }

    /// <summary>Knows its position, which the decoder of xz needs to find the padding.</summary>
    private sealed class Counted(Stream packed) : ForwardStream
    {
        private long position;

        public override bool CanRead => true;

        public override long Position
        {
            get => position;
            set => throw new NotSupportedException();
        }

        public override int Read(Span<byte> buffer)
        {
            var read = packed.Read(buffer);
            position += read;
            return read;
        }
    }

    /// <summary>Reads the uncompressed data. Damaged data throws an error that names the stream.</summary>
    private sealed class Uncompressed(Stream packed, Func<Stream> open, string what) : ForwardStream
    {
        private Stream? inner;

        public override bool CanRead => true;

        public override int Read(Span<byte> buffer)
        {
            try
            {
                return (inner ??= open()).Read(buffer);
            }
            catch (Exception e) when (e is InvalidDataException or SharpCompressException or IndexOutOfRangeException
                or EndOfStreamException)
            {
                throw ImageException.Bad($"{what} is damaged: {e.Message}", e);
            }
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing)
            {
                inner?.Dispose();
                packed.Dispose();
            }

            base.Dispose(disposing);
        }
    }
}
