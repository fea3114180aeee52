using Orchestrator.Files;
using Orchestrator.Files.Archives;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Worker.Images.Paths;

/// <summary>Writes a layer as a blob and unpacked in one pass, so that its bytes are read once and get one SHA-256.</summary>
internal sealed class FileLayerWriter(BlobWriter blob, LayerUnpacker unpacker)
{
    private readonly TarComposer tar = new(blob);

    /// <summary>Returns the content's hash.</summary>
    internal string Write(TarEntry entry, Stream content)
    {
        var hash = new ContentHash();
        tar.WriteHeader(entry);
        var start = blob.Length;
        using var copying = new CopyingStream(content, blob, hash);
        unpacker.Add(entry, copying);
        if (blob.Length - start != entry.Size)
            throw new IOException($"{entry.Name} has {blob.Length - start} bytes, and not {entry.Size}");
        tar.Pad(entry.Size);
        return hash.Finish();
    }

    internal Blob Commit()
    {
        tar.Finish();
        unpacker.Finish();
        return blob.Commit();
    }

    private sealed class CopyingStream(Stream source, Stream copy, ContentHash hash) : ForwardStream
    {
        public override bool CanRead => true;

        public override int Read(Span<byte> buffer)
        {
            var read = source.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
            copy.Write(buffer[..read]);
            hash.Append(buffer[..read]);
            return read;
        }
    }
}
