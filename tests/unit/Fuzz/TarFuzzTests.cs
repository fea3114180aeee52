using Orchestrator.Files.Archives;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Tests.Unit.Fuzz;

public sealed class TarFuzzTests
{
    private static readonly TarEntry Plain = new() { Name = "dir/file", Kind = TarKind.Regular, Mode = 0x1a4, Size = 3 };

    private static readonly TarEntry Extended = Plain with
    {
        Name = new string('n', 120), Uid = 3_000_000, ModifiedSeconds = -5, ModifiedNanoseconds = 7,
        Xattrs = TarEntry.NoXattrs.Add("user.a", [0, 10]),
    };

    private static readonly Fuzzer Archives = new(
        "tar",
        new(
            [
                Compose(Plain, Plain with { Kind = TarKind.Symlink, LinkName = "a", Size = 0 }),
                Compose(Plain with { Kind = TarKind.Character, DeviceMajor = 1, Size = 0 }),
                .. "xgLK"u8.ToArray().Select(type => Retyped(Compose(Extended, Plain), type)),
            ],
            []),
        input => Assert.Equal(Scan(WithChecksums(input)).Select(Describe), Scan(Compose([.. Scan(WithChecksums(input))])).Select(Describe)))
    {
        Error = typeof(ImageException),
        MaxAllocation = input => (2 << 20) + (200L * input.Length), // an extended header is read at once
    };

    [Fact]
    public void An_archive_gives_its_error_or_entries_that_can_be_written_again() => Archives.Run(3000);

    [Fact]
    public void An_owner_in_base_256_is_read()
    {
        var archive = Compose(Plain);
        TarHeader.PutNumber(archive.AsSpan(108, 8), 3_000_000);
        Assert.Equal(3_000_000u, Assert.Single(Scan(WithChecksums(archive))).Uid);
    }

    [Fact]
    public void Global_records_without_an_effect_are_not_copied_for_each_entry()
    {
        using var records = new MemoryStream();
        for (var i = 0; i < 20_000; i++)
            PaxRecords.Append(records, $"key{i}", "v"u8);
        Archives.Check([.. Header('g', records.ToArray()), .. Compose([.. Enumerable.Repeat(Plain, 500)])]);
    }

    [Theory]
    [InlineData('g', 1, 5000, "the archive has more than 4 KiB of global records for its entries")]
    [InlineData('x', 3, 400_000, "the archive has more than 1 MiB of extended headers for one entry")]
    public void Extended_headers_have_a_limit(char type, int headers, int bytes, string message)
    {
        using var record = new MemoryStream();
        PaxRecords.Append(record, PaxRecords.XattrPrefix + "user.a", new byte[bytes]);
        byte[] archive = [.. Enumerable.Repeat(Header(type, record.ToArray()), headers).SelectMany(h => h), .. Compose(Plain)];
        Assert.Equal(message, Assert.Throws<ImageException>(() => Scan(archive)).Message);
    }

    [Fact]
    public void The_levels_of_a_path_have_a_limit() => Assert.StartsWith(
        "the archive has a path of more than 2048 levels or 64 KiB: a/a/",
        Assert.Throws<ImageException>(() => EntryPath.Clean(string.Concat(Enumerable.Repeat("a/", 2049)))).Message,
        StringComparison.Ordinal);

    private static List<TarEntry> Scan(byte[] archive)
    {
        var (scanner, entries) = (new TarScanner(new MemoryStream(archive)), new List<TarEntry>());
        while (scanner.Next() is { } entry)
        {
            EntryPath.Clean(entry.Name);
            scanner.Content.CopyTo(Stream.Null, 512);
            entries.Add(entry);
        }

        return entries;
    }

    private static string Describe(TarEntry e) =>
        $"{e.Name} {e.Kind} {e.Mode} {e.Uid}:{e.Gid} {e.Size} {e.ModifiedSeconds}.{e.ModifiedNanoseconds} {e.DeviceMajor} {e.Xattrs.Count}";

    private static byte[] Compose(params TarEntry[] entries)
    {
        using var archive = new MemoryStream();
        var tar = new TarComposer(archive);
        foreach (var entry in entries)
            tar.Write(entry, new MemoryStream(new byte[entry.Size]));
        return archive.ToArray();
    }

    private static byte[] Header(char type, byte[] body)
    {
        var header = Retyped(Compose(Plain with { Size = body.Length }), (byte)type);
        body.CopyTo(header, TarHeader.BlockSize);
        return header;
    }

    private static byte[] Retyped(byte[] archive, byte type)
    {
        archive[156] = type;
        return WithChecksums(archive);
    }

    /// <summary>Without this, nearly every changed header would be refused for its checksum alone.</summary>
    private static byte[] WithChecksums(byte[] input)
    {
        byte[] archive = [.. input];
        for (var at = 0; at + TarHeader.BlockSize <= archive.Length; at += TarHeader.BlockSize)
        {
            if (archive.AsSpan(at + 257).StartsWith("ust"u8))
                TarHeader.PutChecksum(archive.AsSpan(at, TarHeader.BlockSize));
        }

        return archive;
    }
}
