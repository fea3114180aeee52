using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Releases;

/// <summary>The files that install orch on servers: a release in a directory or on a web server, or one bare program.</summary>
internal sealed class ReleaseSource : IDisposable
{
    private const int ElfHeaderSize = 64;

    private readonly Func<string, CancellationToken, Task<string>> locate;
    private readonly ReleaseSite? site;
    private readonly Dictionary<string, Task<string>> fetched = new(StringComparer.Ordinal);

    /// <param name="locate">Returns the local path of a file, which is not verified yet.</param>
    private ReleaseSource(
        string origin, ImmutableArray<ReleaseFile> files, Func<string, CancellationToken, Task<string>> locate, ReleaseSite? site)
    {
        Origin = origin;
        Files = files;
        this.locate = locate;
        this.site = site;
    }

    /// <summary>The version as <c>orch --version</c> prints it; null for a bare program other than the running program.</summary>
    internal string? Version => Files[0].Version;

    /// <summary>The directory, URL or file, for messages.</summary>
    internal string Origin { get; }

    /// <summary>At least one file.</summary>
    internal ImmutableArray<ReleaseFile> Files { get; }

    internal static Task<ReleaseSource> OpenDirectoryAsync(string directory, CancellationToken stop)
    {
        if (!Directory.Exists(directory))
            throw new CommandException($"{directory} is not a directory: a release is a directory that scripts/dist wrote, or its URL");
        return OpenAsync(directory, Locate, site: null, stop);

        Task<string> Locate(string name, CancellationToken _) => Path.Combine(directory, name) is var path && File.Exists(path)
            ? Task.FromResult(path)
            : throw new CommandException($"the release {directory} is missing the file {name}");
    }

    internal static async Task<ReleaseSource> OpenUrlAsync(Uri url, Shell shell, CancellationToken stop)
    {
        var opened = new ReleaseSite(url, shell);
        try
        {
            return await OpenAsync(opened.Url, opened.DownloadAsync, opened, stop);
        }
        catch
        {
            opened.Dispose();
            throw;
        }
    }

    /// <param name="paths">One program for each CPU, all in one directory.</param>
    /// <param name="version">Their version, if the caller knows it.</param>
    internal static ReleaseSource OpenPrograms(IReadOnlyList<string> paths, string? version = null)
    {
        var folder = Path.GetDirectoryName(paths[0])!;
        return new(paths is [var only] ? only : folder, [.. paths.Select(path => ReadProgram(path) with { Version = version })],
            (name, _) => Task.FromResult(Path.Combine(folder, name)), site: null);
    }

    /// <summary>Returns the local path of the verified file. Concurrent and later calls share one download.</summary>
    /// <exception cref="CommandException">The file is missing, or its checksum is wrong.</exception>
    internal Task<string> FetchAsync(ReleaseFile file, CancellationToken stop)
    {
        lock (fetched)
        {
            if (!fetched.TryGetValue(file.Name, out var path))
                fetched[file.Name] = path = VerifyAsync(Origin, locate, file.Name, file.Sha256, stop);
            return path;
        }
    }

    public void Dispose() => site?.Dispose();

    private static async Task<ReleaseSource> OpenAsync(
        string origin, Func<string, CancellationToken, Task<string>> locate, ReleaseSite? site, CancellationToken stop)
    {
        var list = InputFile.ReadText(await locate(ReleaseIndex.Checksums, stop));
        var sums = ReleaseIndex.Parse(list, $"{ReleaseIndex.Checksums} of {origin}");
        var programs = sums.TryGetValue(ReleaseIndex.ProgramChecksums, out var sum)
            ? InputFile.ReadText(await VerifyAsync(origin, locate, ReleaseIndex.ProgramChecksums, sum, stop))
            : "";
        var digests = ReleaseIndex.Parse(programs, $"{ReleaseIndex.ProgramChecksums} of {origin}");
        return new(origin, ReleaseIndex.FindPackages(sums, digests, origin), locate, site);
    }

    private static async Task<string> VerifyAsync(
        string origin, Func<string, CancellationToken, Task<string>> locate, string name, string expected, CancellationToken stop)
    {
        var path = await locate(name, stop);
        await using var file = File.OpenRead(path);
        var actual = Convert.ToHexStringLower(await SHA256.HashDataAsync(file, stop));
        if (actual == expected)
            return path;
        file.Position = 0;
        throw new CommandException(StoredText.Decode(InputFile.ReadUpTo(file, 256)).TrimStart().StartsWith('<')
            ? $"{name} of {origin} is a web page, not the file that {ReleaseIndex.Checksums} lists"
            : $"{name} of {origin} is damaged or was changed: its SHA-256 is {actual}, but should be {expected}");
    }

    private static ReleaseFile ReadProgram(string path)
    {
        if (!File.Exists(path))
            throw new CommandException($"{path} is not a file: --program expects the orch server binary; for a directory, use --release");
        using var file = File.OpenRead(path);
        Span<byte> header = stackalloc byte[ElfHeaderSize];
        header[file.ReadAtLeast(header, header.Length, throwOnEndOfStream: false)..].Clear();
        var machine = ReadMachine(header) ?? throw new CommandException($"{path} is not a Linux program for x86-64 or arm64");
        file.Position = 0;
        var digest = Convert.ToHexStringLower(SHA256.HashData(file));
        return new(Path.GetFileName(path), null, machine, digest, digest) { Form = ReadForm(header, file.Length) };
    }

    /// <summary>Reads <c>e_machine</c> from the program's header, see elf(5).</summary>
    private static string? ReadMachine(ReadOnlySpan<byte> header) => header.StartsWith("\u007fELF"u8)
        ? BinaryPrimitives.ReadUInt16LittleEndian(header[18..]) switch { 62 => "x86_64", 183 => "aarch64", _ => null }
        : null;

    /// <summary>A linker ends a program with the table of its sections. .NET appends the assemblies of the portable form to that.</summary>
    private static ProgramForm ReadForm(ReadOnlySpan<byte> header, long length)
    {
        var table = BinaryPrimitives.ReadInt64LittleEndian(header[40..]); // e_shoff
        long entrySize = BinaryPrimitives.ReadUInt16LittleEndian(header[58..]); // e_shentsize
        long entries = BinaryPrimitives.ReadUInt16LittleEndian(header[60..]); // e_shnum
        return length > table + (entrySize * entries) ? ProgramForm.Portable : ProgramForm.Native;
    }
}
