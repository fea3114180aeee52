using System.Text;
using Orchestrator.Linux;
using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.Replication.Reading;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

public sealed class FidelityTests
{
    [Theory]
    [InlineData(CopyKind.Ahead)]
    [InlineData(CopyKind.Instant)]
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
        copy.AssertEqual();
        copy.Change("mv zeros acl/no-acl; fallocate -p -o 4096 -l 4096 acl/no-acl; touch acl/same; rm out; rmdir empty; ln -s .. empty");
        var result = await copy.SendAsync(CopyKind.Final);
        copy.AssertEqual();
        Assert.Equal(result.Mark, copy.Replica.Mark);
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
    [InlineData(1ul, CopyKind.Ahead)]
    [InlineData(2ul, CopyKind.Instant)]
    [InlineData(3ul, CopyKind.Final)]
    public async Task A_replica_follows_random_changes(ulong seed, CopyKind kind)
    {
        using var copy = new CopyFixture();
        var random = new SeededRandom(seed);
        string Name() => string.Join('/', Enumerable.Range(0, 1 + random.Below(2)).Select(_ => "abcd"[random.Below(4)]));
        for (var round = 0; round < 20; round++)
        {
            var script = new StringBuilder("exec 2>/dev/null; set +e\n");
            for (var i = 0; i < 8; i++)
            {
                var (name, other, block) = (Name(), Name(), random.Below(2) * 300 + random.Below(9));
                script.AppendLine(random.Below(10) switch
                {
                    0 => $"rm -rf {name}; mkdir {name}",
                    1 or 2 => $"mv -T {name} {other}",
                    3 => $"ln -fT {name} {other}",
                    4 => $"truncate -s {block * 4000} {name}",
                    5 => $"fallocate -p -o {block * 4096} -l 8192 {name}",
                    6 => $"rm -rf {name}; ln -s /nowhere/{block} {name}",
                    7 => $"rm -rf {name}; seq {round} {block * 700} >{name}",
                    _ => $"seq {round} 2000 | dd of={name} bs=4000 seek={block} conv=notrunc",
                });
            }

            copy.Change($"{script}true");
            await copy.SendAsync(kind);
            copy.AssertEqual();
        }
    }

    [Fact]
    public async Task Only_changed_blocks_travel_also_after_renames_and_without_the_senders_cache()
    {
        using var copy = new CopyFixture();
        copy.Change("for f in b m table; do head -c 2M /dev/urandom >$f; done");
        await copy.SendAsync(CopyKind.Instant);
        copy.Change("mv b c; mv m a; for f in a c table; do echo x | dd of=$f bs=1 seek=999999 conv=notrunc status=none; done");
        Assert.InRange((await copy.SendAsync(CopyKind.Instant)).SentBytes, 3 * 4096, 4 * 4096);
        copy.AssertEqual();
        copy.Change("rm -r ../work");
        Assert.InRange((await copy.SendAsync(CopyKind.Instant)).SentBytes, 1, 500);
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
