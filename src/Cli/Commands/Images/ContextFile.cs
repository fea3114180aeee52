using System.Text;
using Orchestrator.Cli.Local;
using Orchestrator.Files.Archives;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>A file of a build context. It is sent as a checkout on Linux would have it.</summary>
/// <param name="Path">Its path on this host.</param>
/// <param name="Name">Its path within the context.</param>
/// <param name="Indexed">Null if Git does not track the file.</param>
internal sealed record ContextFile(string Path, string Name, LocalFile Status, IndexedFile? Indexed)
{
    /// <param name="prefix">The start of the file's name in the archive.</param>
    internal void WriteTo(TarComposer tar, ILocalFiles files, string prefix)
    {
        var (entry, content) = Open(files, prefix);
        using (content)
            tar.Write(entry, content);
    }

    /// <summary>The archive's entry, and the content of a regular file.</summary>
    /// <inheritdoc cref="WriteTo" path="/param"/>
    internal (TarEntry Entry, Stream? Content) Open(ILocalFiles files, string prefix)
    {
        var entry = files.Describe(Path, prefix + Name);
        if (entry.Kind != TarKind.Regular)
            return (entry, null);
        if (Indexed is { IsSymlink: true })
        {
            // Without links, Git writes the target into a plain file.
            var target = Encoding.UTF8.GetString(ReadAll(files));
            return (entry with { Kind = TarKind.Symlink, Mode = FileModes.Everybody, Size = 0, LinkName = target }, null);
        }

        var content = Indexed is { HasConvertedLineEnds: true } ? WithLineFeeds(ReadAll(files)) : files.OpenRead(Path);
        return (entry with { Size = content.Length, Mode = ChooseMode(entry.Mode) }, content);
    }

    /// <summary>A file system without modes shows every file with 0777 to Linux, as Windows' drives do in WSL.</summary>
    private uint ChooseMode(uint onDisk) => Indexed?.IsExecutable switch
    {
        { } isExecutable when OperatingSystem.IsWindows() || onDisk == FileModes.Everybody =>
            isExecutable ? FileModes.Executable : FileModes.Plain,
        true => onDisk | ((onDisk & 0b100_100_100) >> 2),
        _ => onDisk,
    };

    private byte[] ReadAll(ILocalFiles files)
    {
        using var file = files.OpenRead(Path);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }

    private static MemoryStream WithLineFeeds(byte[] text)
    {
        var length = 0;
        for (var i = 0; i < text.Length; i++)
        {
            if (!text.AsSpan(i).StartsWith("\r\n"u8))
                text[length++] = text[i];
        }

        return new(text, 0, length);
    }
}
