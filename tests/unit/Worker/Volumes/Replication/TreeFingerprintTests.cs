using Orchestrator.Worker.Volumes.Replication;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Replication;

public sealed class TreeFingerprintTests
{
    [Theory]
    [InlineData("true", true)]
    [InlineData("touch -r again ../time; printf x | dd of=again bs=1 seek=9000 conv=notrunc status=none; touch -r ../time again", false)]
    [InlineData("touch -r folder ../time; rm folder/link; touch -r ../time folder", false)]
    [InlineData("chmod 600 folder/rows", false)]
    [InlineData("touch -d tomorrow folder/rows", false)]
    public async Task A_tree_has_the_fingerprint_of_its_replica_until_anything_in_it_changes(string change, bool isEqual)
    {
        using var copy = new CopyFixture();
        copy.Change("mkdir folder; seq 5000 >folder/rows; ln -s rows folder/link; ln folder/rows again; truncate -s 1M sparse");
        await copy.SendAsync(CopyKind.Snapshot);
        copy.Change("echo more >>folder/rows");
        var sent = await copy.SendAsync(CopyKind.Snapshot);
        var (fingerprint, scratch) = (TreeFingerprint.Find(copy.ReceivedCopy)!, Path.Combine(copy.Root, "comparison"));

        copy.Change(change);

        var stop = TestContext.Current.CancellationToken;
        Assert.Equal(isEqual, await TreeFingerprint.MatchesAsync(copy.Data, scratch, fingerprint, sent.Mark.SnapshotTime, stop));
        Assert.False(Directory.Exists(scratch));
    }
}
