using Microsoft.Win32.SafeHandles;
using Orchestrator.Files;
using Orchestrator.Files.Archives;
using Orchestrator.Linux;
using Orchestrator.Shared.Streams;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images.ProjectFiles;

/// <summary>Writes a layer's blob, and hashes its files in the same pass. The disk writes while the next files arrive.</summary>
internal sealed class FileLayerWriter(BlobWriter blob) : IDisposable
{
    private const int WritebackBytes = 8 << 20;

    private readonly TarComposer tar = new(blob);
    private readonly SafeFileHandle file = File.OpenHandle(blob.TemporaryPath, share: FileShare.ReadWrite);
    private readonly ContentHash hash = new();
    private readonly byte[] buffer = new byte[CopyBuffer.Size];
    private long writtenBack;

    /// <summary>Returns the content's hash.</summary>
    internal string Write(TarEntry entry, Stream content)
    {
        tar.WriteHeader(entry);
        for (var left = entry.Size; left > 0; left -= buffer.Length)
        {
            var part = buffer.AsSpan(0, (int)Math.Min(buffer.Length, left));
            content.ReadExactly(part);
            hash.Append(part);
            Append(part);
        }

        tar.Pad(entry.Size);
        return hash.Finish();
    }

    internal Blob Commit()
    {
        tar.Finish();
        return blob.Commit();
    }

    public void Dispose() => file.Dispose();

    private void Append(ReadOnlySpan<byte> part)
    {
        blob.Write(part);
        if (blob.Length - writtenBack < WritebackBytes)
            return;
        FileBlocks.StartWriteback(file);
        writtenBack = blob.Length;
    }
}
