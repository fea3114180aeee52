using Google.Protobuf;
using Orchestrator.Files;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.BuildKit;
using Orchestrator.Worker.Images.BuildKit.Messages;
using Orchestrator.Worker.Images.Unpack;

namespace Orchestrator.Tests.Integration.Images;

/// <summary>Folders between a client and the builder: the sending side against the receiving one.</summary>
public sealed class FileTransferTests
{
    [Fact]
    public async Task A_folder_arrives_as_it_was()
    {
        using var folder = new ScratchFolder();
        var (from, to, scratch) = (Made(folder, "from"), Made(folder, "to"), Made(folder, "scratch"));
        Directory.CreateDirectory($"{from}/a/empty");
        await File.WriteAllTextAsync($"{from}/a/text", "hello");
        await File.WriteAllTextAsync($"{from}/zero", "");
        await File.WriteAllBytesAsync($"{from}/large", new byte[3 << 20]);
        File.SetUnixFileMode($"{from}/a/text", (UnixFileMode)0x9ed);
        File.CreateSymbolicLink($"{from}/link", "/etc/passwd");
        await Shell.RunAsync("ln", [$"{from}/a/text", $"{from}/second"]);
        File.SetLastWriteTimeUtc($"{from}/a", new(2001, 2, 3, 4, 5, 6, DateTimeKind.Utc));

        await CopyAsync(from, to, scratch, _ => false);

        Assert.Equal("hello", await File.ReadAllTextAsync($"{to}/a/text"));
        Assert.Equal(
            (0x9edu, 2UL), (FileOps.Status($"{to}/a/text")!.Value.Permissions, (ulong)FileOps.Status($"{to}/second")!.Value.Links));
        Assert.Equal((0L, 3L << 20, "/etc/passwd"),
            (new FileInfo($"{to}/zero").Length, new FileInfo($"{to}/large").Length, new FileInfo($"{to}/link").LinkTarget));
        Assert.Equal(new(2001, 2, 3, 4, 5, 6, DateTimeKind.Utc), File.GetLastWriteTimeUtc($"{to}/a"));
        Assert.True(Directory.Exists($"{to}/a/empty"));
        Assert.Empty(Directory.GetFileSystemEntries(scratch));
    }

    [Fact]
    public async Task Excluded_files_stay_away_and_included_ones_bring_their_folders()
    {
        using var folder = new ScratchFolder();
        var (from, to) = (Made(folder, "from"), Made(folder, "to"));
        foreach (var name in new[] { "out/a/keep.txt", "out/a/drop.txt", "out/b/drop.txt", "in.txt" })
        {
            Directory.CreateDirectory(Path.GetDirectoryName($"{from}/{name}")!);
            await File.WriteAllTextAsync($"{from}/{name}", name);
        }

        await CopyAsync(from, to, Made(folder, "scratch"), DockerIgnore.Parse("out\n!out/a/keep.txt\n").Excludes);

        Assert.Equal(["in.txt", "out/a/keep.txt"], Directory.GetFiles(to, "*", SearchOption.AllDirectories)
            .Select(f => Path.GetRelativePath(to, f)).Order(StringComparer.Ordinal));
        Assert.False(Directory.Exists($"{to}/out/b"));
    }

    [Fact]
    public async Task A_file_whose_first_name_is_excluded_arrives_under_its_others()
    {
        using var folder = new ScratchFolder();
        var (from, to) = (Made(folder, "from"), Made(folder, "to"));
        await File.WriteAllTextAsync($"{from}/a", "hello");
        foreach (var name in new[] { "b", "c" })
            await Shell.RunAsync("ln", [$"{from}/a", $"{from}/{name}"]);

        await CopyAsync(from, to, Made(folder, "scratch"), path => path == "a");

        Assert.Equal(["b=hello", "c=hello"],
            Directory.GetFiles(to).Order(StringComparer.Ordinal).Select(f => $"{Path.GetFileName(f)}={File.ReadAllText(f)}"));
        Assert.Equal(2UL, (ulong)FileOps.Status($"{to}/b")!.Value.Links);
    }

    [Fact]
    public async Task A_large_file_takes_no_space_before_it_arrives()
    {
        using var folder = new ScratchFolder();
        var scratch = Made(folder, "scratch");
        var open = new List<int>();
        async IAsyncEnumerable<Packet> SendAsync()
        {
            yield return new() { Stat = new() { Path = ByteString.CopyFromUtf8("file"), Mode = 0x1a4, Size = 2 << 20 } };
            open.Add(Directory.GetFileSystemEntries(scratch).Length);
            for (var i = 0; i < 2; i++)
                yield return new() { Kind = Packet.Types.Kind.Data, Data = ByteString.CopyFrom(new byte[1 << 20]) };
            open.Add(Directory.GetFileSystemEntries(scratch).Length);
            yield return new() { Kind = Packet.Types.Kind.Data };
            yield return await Task.FromResult(new Packet());
        }
        await new FileReceiver(Made(folder, "to"), scratch, _ => false).RunAsync(SendAsync(), _ => { });
        Assert.Equal([0, 1], open);
        Assert.Equal(2L << 20, new FileInfo(folder.At("to/file")).Length);
    }

    [Fact]
    public async Task A_second_transfer_brings_the_differences_only()
    {
        using var folder = new ScratchFolder();
        var (from, to, scratch) = (Made(folder, "from"), Made(folder, "to"), Made(folder, "scratch"));
        foreach (var name in new[] { "same", "changed", "gone/file", "folder/file" })
        {
            Directory.CreateDirectory(Path.GetDirectoryName($"{from}/{name}")!);
            await File.WriteAllTextAsync($"{from}/{name}", "first");
        }
        var time = new DateTime(2001, 2, 3, 4, 5, 6, DateTimeKind.Utc); // a file's own time is finer than .NET's
        File.SetLastWriteTimeUtc($"{from}/same", time);
        await CopyAsync(from, to, scratch, _ => false);

        // With the same size and time the file counts as the same, so its new text shows whether it was sent.
        await File.WriteAllTextAsync($"{from}/same", "FIRST");
        File.SetLastWriteTimeUtc($"{from}/same", time);
        await File.WriteAllTextAsync($"{from}/changed", "second");
        Directory.Delete($"{from}/gone", recursive: true);
        Directory.Delete($"{from}/folder", recursive: true);
        await File.WriteAllTextAsync($"{from}/folder", "now a file");
        await CopyAsync(from, to, scratch, _ => false);

        Assert.Equal(["changed=second", "folder=now a file", "same=first"],
            Directory.GetFileSystemEntries(to).Order(StringComparer.Ordinal).Select(f => $"{Path.GetFileName(f)}={File.ReadAllText(f)}"));
    }

    [Fact]
    public async Task No_path_and_no_link_leads_out_of_the_folder()
    {
        using var folder = new ScratchFolder();
        var (to, outside) = (Made(folder, "to"), Made(folder, "outside"));
        Packet[] packets =
        [
            new()
            {
                Stat = new()
                {
                    Path = ByteString.CopyFromUtf8("way"), Mode = GoMode.Write(Orchestrator.Files.Archives.TarKind.Symlink,
                        0x1ff), LinkName = ByteString.CopyFromUtf8(outside),
                },
            },
            new() { Stat = new() { Path = ByteString.CopyFromUtf8("way/file"), Mode = 0x1a4, Size = 1 } },
            new() { Stat = new() { Path = ByteString.CopyFromUtf8("../outside/file"), Mode = 0x1a4 } },
        ];
        await Record.ExceptionAsync(
            () => new FileReceiver(to, Made(folder, "scratch"), _ => false).RunAsync(packets.ToAsyncEnumerable(), _ => { }));
        Assert.Empty(Directory.GetFileSystemEntries(outside));
    }

    [Fact]
    public async Task A_client_that_goes_away_is_an_error()
    {
        using var folder = new ScratchFolder();
        Packet[] packets = [new() { Stat = new() { Path = ByteString.CopyFromUtf8("file"), Mode = 0x1a4, Size = 5 } }, new()];
        var receiver = new FileReceiver(Made(folder, "to"), Made(folder, "scratch"), _ => false);
        await Assert.ThrowsAsync<ImageException>(() => receiver.RunAsync(packets.ToAsyncEnumerable(), _ => { }));
    }

    private static string Made(ScratchFolder folder, string name) => Directory.CreateDirectory(folder.At(name)).FullName;

    private static async Task CopyAsync(string from, string to, string scratch, Func<string, bool> excludes)
    {
        var (sender, receiver) = (new FileSender([new LayeredView([from]).Find("")!]), new FileReceiver(to, scratch, excludes));
        await Task.WhenAll(sender.RunAsync(receiver.Requests), receiver.RunAsync(sender.SendAsync(), _ => { }));
    }
}
