using Orchestrator.Worker.Volumes.Replication;
using Orchestrator.Worker.Volumes.Replication.Receiving;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

public sealed class ScrubTests
{
    private const string Tree = "mkdir d; seq 99999 >d/a; ln d/a link; ln -s d symlink; mkfifo pipe; : >empty; truncate -s 99999 z";

    [Theory]
    [InlineData("printf X | dd of=d/a bs=1 seek=500000 conv=notrunc status=none; touch -r ../../data/d/a d/a", "/d/a")]
    [InlineData("printf X | dd of=z bs=1 seek=99998 conv=notrunc status=none; touch -r ../../data/z z", "/z")]
    [InlineData("fallocate --punch-hole -l 8192 d/a; touch -r ../../data/d/a d/a", "/d/a")]
    [InlineData("rm empty; touch -r ../../data .", "/empty")]
    [InlineData("ln -sfn e symlink; touch -h -r ../../data/symlink symlink; touch -r ../../data .", "/symlink")]
    [InlineData("truncate -s 9 ../manifests/*", "the list of its files")]
    public async Task Damage_stays_on_record_until_a_copy_has_repaired_it(string script, string damage)
    {
        using var copy = new CopyFixture();
        copy.Change(Tree);
        await copy.SendAsync(CopyKind.Snapshot);
        Assert.Null(await copy.ReceivedCopy.FindDamageAsync(CancellationToken.None));
        CopyFixture.Bash(copy.Copy, script);

        Assert.True(await copy.ReceivedCopy.ScrubAsync(0, () => false, TimeProvider.System, CancellationToken.None));
        copy.OnFreeze = () => throw new IOException("the primary is lost");
        await Assert.ThrowsAsync<ReplicationException>(() => copy.SendAsync(CopyKind.Snapshot));
        copy.Reopen();
        Assert.Equal(damage, await copy.ReceivedCopy.FindDamageAsync(CancellationToken.None));

        copy.OnFreeze = null;
        Assert.True((await copy.SendAsync(CopyKind.Snapshot)).IsRepaired);
        copy.AssertEqual();
        Assert.Null(await copy.ReceivedCopy.FindDamageAsync(CancellationToken.None));
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("printf X | dd of=m bs=1 seek=2999999 conv=notrunc status=none; touch -r ../../data/m m", "/m")]
    public async Task A_scrub_that_pauses_for_each_copy_reaches_the_last_block(string script, string damage)
    {
        using var copy = new CopyFixture();
        copy.Change($"{Tree}; head -c 2999999 /dev/urandom >m; printf Y >>m");
        await copy.SendAsync(CopyKind.Snapshot);
        CopyFixture.Bash(copy.Copy, script);
        var (scrub, pauses) = (new CopyScrub(copy.ReceivedCopy.Folder), 0);

        while (!scrub.Run(_ => true, CancellationToken.None))
        {
            Assert.InRange(++pauses, 1, 30);
            copy.Write($"a{pauses}", "before the pause's path");
            copy.Write("d/a", new('x', 9000 - pauses));
            Assert.False((await copy.SendAsync(CopyKind.Snapshot)).IsRepaired);
        }

        Assert.InRange(pauses, 3, 30);
        Assert.Equal(damage, copy.ReceivedCopy.Folder.Record.Damage);
    }

    [Fact]
    public async Task A_check_that_may_read_no_more_still_finds_a_file_with_another_status()
    {
        using var copy = new CopyFixture();
        copy.Change(Tree);
        await copy.SendAsync(CopyKind.Snapshot);
        CopyFixture.Bash(copy.Copy, "echo >>z");

        new CopyScrub(copy.ReceivedCopy.Folder) { StatusLookahead = 10 }.Run(_ => true, CancellationToken.None);

        Assert.Equal("/z", copy.ReceivedCopy.Folder.Record.Damage);
    }
}
