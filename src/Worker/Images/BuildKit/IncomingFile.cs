using Orchestrator.Files.Archives;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>
/// The content of a file that a client sends: in memory, or on disk once it is large. Nothing is opened before the first part arrives,
/// because the builder asks for all files of a folder at once, and clients send only a few at a time.
/// </summary>
/// <param name="path">The temporary path of a large file until it is complete.</param>
internal sealed class IncomingFile(TarEntry entry, string path) : IDisposable
{
    private const int MaxInMemoryBytes = 1 << 20;

    private Stream content = Stream.Null;

    internal TarEntry Entry => entry;

    internal void Add(ReadOnlySpan<byte> part)
    {
        if (content == Stream.Null)
            content = new MemoryStream();
        if (content is MemoryStream small && small.Length + part.Length > MaxInMemoryBytes)
        {
            content = new FileStream(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.Read, 1, FileOptions.DeleteOnClose);
            small.WriteTo(content);
        }
        content.Write(part);
    }

    /// <summary>Reads the content that has arrived, from the beginning.</summary>
    internal Stream Read()
    {
        content.Position = 0;
        return content;
    }

    public void Dispose() => content.Dispose();
}
