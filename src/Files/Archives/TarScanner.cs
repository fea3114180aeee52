using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Files.Archives;

/// <summary>
/// Reads a tar entry by entry: ustar, GNU long names, PAX. System.Formats.Tar decodes PAX values as text, which destroys
/// <c>security.capability</c>, and rounds times; hence this reader.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "BoundedStream holds nothing of its own.")]
public sealed class TarScanner(Stream archive)
{
    /// <summary>The limit for all extended headers and long names of one entry.</summary>
    private const int MaxMetaBytes = 1 << 20;

    /// <summary>The limit for the global records that have an effect, because every entry gets a copy of them.</summary>
    private const int MaxGlobalBytes = 4 << 10;

    private const string SparsePrefix = "GNU.sparse.";

    private readonly byte[] block = new byte[TarHeader.BlockSize];
    private readonly Dictionary<string, byte[]> global = new(StringComparer.Ordinal);
    private BoundedStream content = new(Stream.Null, 0);
    private long padding;
    private long metaBytes;

    /// <summary>Whether the end marker was read; an archive cut between two entries has none.</summary>
    public bool SawEnd { get; private set; }

    /// <summary>The content of the entry that <see cref="Next"/> returned last.</summary>
    public Stream Content => content;

    /// <summary>The next entry, or null at the end.</summary>
    /// <exception cref="ImageException">The archive is damaged or truncated, or contains an entry that is not supported.</exception>
    public TarEntry? Next()
    {
        var pax = new Dictionary<string, byte[]>(global, StringComparer.Ordinal);
        string? longName = null, longLink = null;
        metaBytes = 0;
        while (true)
        {
            SkipContent();
            if (!ReadBlock())
                return null;
            if (block.AsSpan().IndexOfAnyExcept((byte)0) < 0)
            {
                SawEnd = true;
                return null;
            }
            if (!TarHeader.ChecksumFits(block))
                throw ImageException.Bad("this is not a tar archive, or a damaged one: a header's checksum does not match");
            var size = TarHeader.Number(block.AsSpan(124, 12));
            switch ((char)block[156])
            {
                case 'x':
                    PaxRecords.Read(ReadMeta(size), pax);
                    break;
                case 'g':
                    ReadGlobal(size, pax);
                    break;
                case 'L':
                    longName = TarHeader.Text(ReadMeta(size));
                    break;
                case 'K':
                    longLink = TarHeader.Text(ReadMeta(size));
                    break;
                default:
                    return Entry(size, pax, longName, longLink);
            }
        }
    }

    private TarEntry Entry(long size, Dictionary<string, byte[]> pax, string? longName, string? longLink)
    {
        var name = Text(pax, "path") ?? longName ?? TarHeader.Name(block);
        var kind = Kind(name, pax);
        size = Integer(pax, "size") ?? size;
        if (size < 0)
            throw ImageException.Bad($"the archive is damaged: {name} has a negative size");
        // Links carry a size in some archives but never content (POSIX says ignore it).
        if (kind != TarKind.Regular)
            size = 0;
        content = new(archive, size);
        padding = (TarHeader.BlockSize - size % TarHeader.BlockSize) % TarHeader.BlockSize;
        var (seconds, nanoseconds) = Time(pax) ?? (TarHeader.Number(block.AsSpan(136, 12)), 0u);
        return new()
        {
            Name = name,
            Kind = kind,
            LinkName = kind is TarKind.HardLink or TarKind.Symlink
                ? Text(pax, "linkpath") ?? longLink ?? TarHeader.Text(block.AsSpan(157, 100))
                : "",
            Mode = (uint)TarHeader.Number(block.AsSpan(100, 8)) & 0xfff,
            Uid = Id(Integer(pax, "uid") ?? TarHeader.Number(block.AsSpan(108, 8)), name),
            Gid = Id(Integer(pax, "gid") ?? TarHeader.Number(block.AsSpan(116, 8)), name),
            Size = size,
            ModifiedSeconds = seconds,
            ModifiedNanoseconds = nanoseconds,
            DeviceMajor = kind is TarKind.Character or TarKind.Block ? (uint)TarHeader.Number(block.AsSpan(329, 8)) : 0,
            DeviceMinor = kind is TarKind.Character or TarKind.Block ? (uint)TarHeader.Number(block.AsSpan(337, 8)) : 0,
            Xattrs = Xattrs(pax),
        };
    }

    private TarKind Kind(string name, Dictionary<string, byte[]> pax)
    {
        if (pax.Keys.Any(k => k.StartsWith(SparsePrefix, StringComparison.Ordinal)))
            throw ImageException.Bad(
                $"the archive contains {name} as a sparse file, which is not supported; create the archive without --sparse");
        return (char)block[156] switch
        {
            '\0' or '0' or '7' => name.EndsWith('/') ? TarKind.Directory : TarKind.Regular,
            >= '1' and <= '6' => (TarKind)block[156],
            'S' => throw ImageException.Bad(
                $"the archive contains {name} as a sparse file, which is not supported; create the archive without --sparse"),
            var other => throw ImageException.Bad($"the archive contains {name} with type '{other}', which is not supported"),
        };
    }

    private void ReadGlobal(long size, Dictionary<string, byte[]> pax)
    {
        var records = new Dictionary<string, byte[]>(StringComparer.Ordinal);
        PaxRecords.Read(ReadMeta(size), records);
        foreach (var (key, value) in records.Where(record => HasEffect(record.Key)))
            pax[key] = global[key] = value;
        if (global.Sum(record => record.Key.Length + record.Value.Length) > MaxGlobalBytes)
            throw ImageException.Bad($"the archive has more than {MaxGlobalBytes >> 10} KiB of global records for its entries");
    }

    private static bool HasEffect(string key) => key is "path" or "linkpath" or "size" or "uid" or "gid" or "mtime"
        || key.StartsWith(PaxRecords.XattrPrefix, StringComparison.Ordinal) || key.StartsWith(SparsePrefix, StringComparison.Ordinal);

    private byte[] ReadMeta(long size)
    {
        if (size is < 0 or > MaxMetaBytes)
            throw ImageException.Bad($"the archive has an extended header of {size} bytes; at most {MaxMetaBytes} are supported");
        if ((metaBytes += Math.Max(size, TarHeader.BlockSize)) > MaxMetaBytes)
            throw ImageException.Bad($"the archive has more than {MaxMetaBytes >> 20} MiB of extended headers for one entry");
        var body = new byte[size];
        Exactly(body);
        content = new(Stream.Null, 0);
        padding = (TarHeader.BlockSize - size % TarHeader.BlockSize) % TarHeader.BlockSize;
        return body;
    }

    private void SkipContent()
    {
        content.Drain();
        // When the docker client adds a Dockerfile to a build context, the stream ends directly after the last entry's content, without
        // padding or end marker.
        _ = archive.ReadAtLeast(block.AsSpan(0, (int)padding), (int)padding, throwOnEndOfStream: false);
        padding = 0;
    }

    private bool ReadBlock()
    {
        var read = archive.ReadAtLeast(block, block.Length, throwOnEndOfStream: false);
        return read == block.Length || (read == 0 ? false : throw BoundedStream.CutOff());
    }

    private void Exactly(Span<byte> buffer)
    {
        if (archive.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) < buffer.Length)
            throw BoundedStream.CutOff();
    }

    private static uint Id(long value, string name) =>
        value is >= 0 and <= uint.MaxValue - 1
            ? (uint)value
            : throw ImageException.Bad($"the archive has an invalid uid or gid for {name}: {value}");

    private static string? Text(Dictionary<string, byte[]> pax, string key) =>
        pax.TryGetValue(key, out var value) && value.Length > 0 ? FileNames.Read(value) : null;

    private static long? Integer(Dictionary<string, byte[]> pax, string key)
    {
        if (Text(pax, key) is not { } text)
            return null;
        return long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw ImageException.Bad($"the archive is damaged: {key} is \"{text}\"");
    }

    private static (long, uint)? Time(Dictionary<string, byte[]> pax)
    {
        if (Text(pax, "mtime") is not { } text)
            return null;
        var dot = text.IndexOf('.', StringComparison.Ordinal);
        var fraction = dot < 0 ? "" : text[(dot + 1)..];
        if (!long.TryParse(dot < 0 ? text : text[..dot], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var seconds)
            || !fraction.All(char.IsAsciiDigit))
            throw ImageException.Bad($"the archive is damaged: mtime is \"{text}\"");
        var nanoseconds = uint.Parse(fraction.Length > 9 ? fraction[..9] : fraction.PadRight(9, '0'), CultureInfo.InvariantCulture);
        return text[0] == '-' && nanoseconds > 0 ? (seconds - 1, 1_000_000_000 - nanoseconds) : (seconds, nanoseconds);
    }

    private static ImmutableSortedDictionary<string, ImmutableArray<byte>> Xattrs(Dictionary<string, byte[]> pax)
    {
        var found = TarEntry.NoXattrs.ToBuilder();
        foreach (var (key, value) in pax)
        {
            if (key.StartsWith(PaxRecords.XattrPrefix, StringComparison.Ordinal))
                found[key[PaxRecords.XattrPrefix.Length..]] = [.. value];
        }
        return found.ToImmutable();
    }
}
