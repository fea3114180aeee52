using System.Buffers.Text;
using System.Text;
using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

public sealed class FilePartsTests
{
    private const string Tree = "mkdir d; seq 9999 >d/a; ln d/a link; : >empty; echo x >$'\\xff'; truncate -s 70M z; echo end >>z";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("true", false, null)]
    [InlineData("head -c 99999 /dev/zero | dd of=z conv=notrunc status=none; touch -r ../../data/z z", false, null)]
    [InlineData("echo more >>d/a; : >z", true, null)]
    [InlineData("rm -r d; ln -s ../../data/d d", true, null)]
    [InlineData("printf X | dd of=d/a bs=1 seek=9000 conv=notrunc status=none; touch -r ../../data/d/a d/a", false, "/d/a")]
    [InlineData("printf X | dd of=z bs=1 seek=70000000 conv=notrunc status=none; touch -r ../../data/z z", false, "/z")]
    public async Task Other_bytes_are_damage_only_in_a_file_with_the_same_length_and_time(string script, bool hasChanged, string? differs)
    {
        using var copy = new CopyFixture();
        copy.Change(Tree);
        await copy.SendAsync(CopyKind.Snapshot);
        CopyFixture.Bash(copy.Copy, script);

        var parts = Assert.Single(await FileParts.ListAsync(copy.Data, Stop).ToListAsync(Stop));

        Assert.Equal(new() { HasChanged = hasChanged, Differs = differs }, await FileParts.CompareAsync(copy.Copy, parts, Stop));
    }

    [Fact]
    public async Task Many_files_come_in_batches_that_fit_into_a_message()
    {
        using var copy = new CopyFixture();
        copy.Change("for name in $(seq 500); do echo x >$name; done");

        var batches = await FileParts.ListAsync(copy.Data, Stop).ToListAsync(Stop);

        Assert.Equal(500, batches.Sum(batch => batch.Count));
        Assert.All(batches, batch => Assert.InRange(batch.Count, 1, 200));
    }

    [Theory]
    [InlineData("../rows")]
    [InlineData("/rows")]
    public async Task A_path_that_leaves_the_tree_is_refused(string path)
    {
        using var copy = new CopyFixture();
        var part = new FilePart(Base64Url.EncodeToString(Encoding.UTF8.GetBytes(path)), 1, "0", 0, null);
        await Assert.ThrowsAsync<IOException>(() => FileParts.CompareAsync(copy.Data, [part], Stop));
    }

    [Fact]
    public async Task A_replica_counts_as_read_until_its_next_change()
    {
        using var copy = new CopyFixture();
        copy.Change(Tree);
        await copy.SendAsync(CopyKind.Snapshot);
        Assert.False(copy.ReceivedCopy.WasRead);
        await copy.ReceivedCopy.ScrubAsync(0, () => false, TimeProvider.System, Stop);
        Assert.True(copy.ReceivedCopy.WasRead);

        copy.Change("echo more >>d/a");
        await copy.SendAsync(CopyKind.Snapshot);

        Assert.False(copy.ReceivedCopy.WasRead);
        Assert.Null(await copy.ReceivedCopy.FindDamageAsync(Stop));
        Assert.True(copy.ReceivedCopy.WasRead);
    }
}
