namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

/// <summary>The local received copy from which backups are made, on a file system without reflinks.</summary>
public sealed class BackupBaseTests : IDisposable
{
    private const string Damage = "touch -r table time; printf X | dd of=table bs=1 seek=400000 conv=notrunc status=none; touch -r time table";

    private readonly CopyFixture copy = new();

    public BackupBaseTests() => copy.Change("mkdir d; seq 99999 >d/table; ln d/table link; mkfifo pipe; truncate -s 99999 z");

    public void Dispose() => copy.Dispose();

    [Fact]
    public async Task Damage_is_repaired_before_a_backup_can_read_it()
    {
        var (folder, _) = await SnapshotAsync();
        CopyFixture.Bash(copy.Root, Damage.Replace("table", $"{folder}/d/table", StringComparison.Ordinal));
        copy.Change("echo row | dd of=d/table conv=notrunc status=none");
        await using var next = await copy.Sender.SnapshotAsync(null, CancellationToken.None);
        Assert.Equal((true, CopyFixture.List(copy.Data)), (next.IsRepaired, CopyFixture.List(next.Folder)));
    }

    [Theory]
    [InlineData("rm pipe; chmod 600 z", null)]
    [InlineData("printf X | dd of=d/table bs=1 seek=400000 conv=notrunc status=none", "/d/table")]
    [InlineData("rm z", "/z")]
    [InlineData("rm -r d", "/d/table")]
    public async Task A_restored_tree_is_compared_with_the_hashes_that_the_volume_gave(string change, string? difference)
    {
        var (_, instant) = await SnapshotAsync();
        CopyFixture.Bash(copy.Root, $"cp -a data restored; cd restored; {change}");
        using var checksums = await copy.Sender.OpenChecksumsAsync(instant, CancellationToken.None);
        copy.Change("echo later >z");
        await SnapshotAsync();
        Assert.Equal(difference, await checksums!.FindDifferenceAsync($"{copy.Root}/restored", CancellationToken.None));
        Assert.Null(await copy.Sender.OpenChecksumsAsync(instant, CancellationToken.None));
    }

    private async Task<(string Folder, DateTimeOffset SnapshotTime)> SnapshotAsync()
    {
        await using var snapshot = await copy.Sender.SnapshotAsync(null, CancellationToken.None);
        return (snapshot.Folder, snapshot.SnapshotTime);
    }
}
