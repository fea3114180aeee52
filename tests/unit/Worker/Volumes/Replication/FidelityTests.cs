using Orchestrator.Linux;
using Orchestrator.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

public sealed class FidelityTests
{
    [Theory]
    [InlineData(CopyKind.PreCopy)]
    [InlineData(CopyKind.Snapshot)]
    public async Task Every_kind_of_file_arrives_and_changes_as_it_was(CopyKind kind)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "owners, devices and capabilities need root");
        using var copy = new CopyFixture(Path.GetTempPath());
        copy.Change("""
            mkdir -p acl/sub empty; echo a >acl/before; echo b >$'\xff\xfe \n'; : >zero; echo c >program; ln program acl/same
            echo secret >../outside; ln -s ../outside out; ln -s $'/\xff' nowhere; ln -P out out2; mkfifo fifo; mknod null c 1 3
            truncate -s 1T sparse; echo d | dd of=sparse bs=4096 seek=99999 conv=notrunc status=none; head -c 70000 /dev/zero >zeros
            chown -h 12:34 . program out fifo; chmod 6751 program; chmod 1730 .; touch -hd '1960-01-02 03:04:05.123456789' out zero acl
            """);
        using (var data = FileOps.OpenDirectory(copy.Data))
        {
            var acl = Convert.FromHexString("0200000001000700FFFFFFFF020005000C00000004000500FFFFFFFF10000500FFFFFFFF20000000FFFFFFFF");
            FileOps.MakeNode(data, "socket", (uint)FileKind.Socket | 0x1a4, 0, 0);
            ExtendedAttributes.Set(data, "acl", "system.posix_acl_default", acl);
            ExtendedAttributes.Set(data, "fifo", "system.posix_acl_access", acl);
            ExtendedAttributes.Set(
                data, "program", "security.capability", Convert.FromHexString("0100000200040000000000000000000000000000"));
            ExtendedAttributes.Set(data, "out", "trusted.link", [0, 255]);
            ExtendedAttributes.Set(data, ".", "user.root", new byte[900]);
        }

        await copy.SendAsync(kind);
        Assert.Equal(CopyFixture.Describe(copy.Data), CopyFixture.Describe(copy.Copy));
        copy.Change("mv zeros acl/no-acl; fallocate -p -o 4096 -l 4096 acl/no-acl; touch acl/same; rm out; rmdir empty; ln -s .. empty");
        var result = await copy.SendAsync(CopyKind.Final);
        Assert.Equal(CopyFixture.Describe(copy.Data), CopyFixture.Describe(copy.Copy));
        Assert.Equal(result.Mark, copy.ReceivedCopy.Mark);
        Assert.Equal(VolumeSender.MeasureSize(copy.Data), result.TotalBytes);
    }

    [Fact]
    public async Task A_path_may_be_longer_than_the_kernel_resolves()
    {
        using var copy = new CopyFixture();
        var half = string.Concat(Enumerable.Repeat("directory/", 300));
        copy.Change($"mkdir -p {half}{half}; cd {half}; echo up >z; cd {half}; echo deep >a; ln a b");
        await copy.SendAsync(CopyKind.Final);
        Assert.Equal("up\ndeep\n2\n", CopyFixture.Bash(copy.Copy, $"cd {half}; cat z; cd {half}; cat b; stat -c %h a"));
    }

    [Theory]
    [InlineData(1ul, CopyKind.PreCopy)]
    [InlineData(2ul, CopyKind.Snapshot)]
    [InlineData(3ul, CopyKind.Final)]
    public Task A_replica_follows_random_changes(ulong seed, CopyKind kind) =>
        CopyScenarios.FollowRandomChangesAsync(seed, kind, rounds: 6, CopyFixture.List);

    [Fact]
    public async Task Only_changed_blocks_travel_also_after_renames_and_without_the_senders_cache()
    {
        using var copy = new CopyFixture();
        copy.Change("for f in b m table; do head -c 1M /dev/urandom >$f; done");
        await copy.SendAsync(CopyKind.Snapshot);
        copy.Change("mv b c; mv m a; for f in a c table; do echo x | dd of=$f bs=1 seek=999999 conv=notrunc status=none; done");
        Assert.InRange((await copy.SendAsync(CopyKind.Snapshot)).SentBytes, 3 * 4096, 4 * 4096);
        copy.AssertEqual();
        copy.Change("rm -r ../work");
        Assert.InRange((await copy.SendAsync(CopyKind.Snapshot)).SentBytes, 1, 500);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(100)]
    public void A_walk_that_reads_ahead_gives_every_entry_in_order_and_follows_no_link_that_replaces_a_directory(int batchEntries)
    {
        using var copy = new CopyFixture();
        copy.Change("mkdir -p a/b d/e z ../outside/e; touch a/b/c a/f d/e/g ../outside/e/g m z/y");
        using var walker = new PrefetchingWalker(copy.Data, copy.Root, batchEntries);
        var paths = new List<string>();
        while (walker.MoveNext())
        {
            paths.Add(walker.Path);
            if (walker.Path == "a/f")
                copy.Change("mv d ../gone; ln -s ../outside d");
        }

        // The walk may have seen the link, or nothing in its place.
        Assert.Equal(["", "a", "a/b", "a/b/c", "a/f", "m", "z", "z/y"], paths.Where(path => path != "d"));
        Assert.NotEqual(paths.Contains("d"), walker.HasMissed);
    }

    [Fact]
    public void Large_directories_and_many_hard_links_are_kept_on_the_disk()
    {
        using var copy = new CopyFixture();
        copy.Change("touch {1..100}");
        using var directory = FileSystems.OpenDirectory(copy.Data);
        using var names = new SortedNames(copy.Root, maxInMemory: 7);
        using var table = new InodeTable(copy.Root, maxMemoryBytes: 500);
        names.Load(directory);
        for (var i = 0u; i < 5000; i++)
            table.Add(i, $"{i}");
        Assert.Equal(
            [.. FileTree.Names(copy.Data).Order(StringComparer.Ordinal), null], Enumerable.Range(0, 101).Select(_ => names.Next()));
        Assert.All(Enumerable.Range(0, 6000), i => Assert.Equal(i < 5000 ? $"{i}" : null, table.Find((uint)i)));
    }
}
