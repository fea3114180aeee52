using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class FirstSnapshotTests
{
    [Theory]
    [InlineData(Release.Version, false)]
    [InlineData("0.15.0", true)]
    public async Task A_manager_needs_a_snapshot_until_it_has_one_of_its_own_release(string writtenBy, bool needsSnapshot)
    {
        var cluster = new Cluster(1);
        Assert.True(cluster.NeedsSnapshot);
        var lines = StateSnapshot.Lines(new Scene(1).State).Select(line => Encoding.UTF8.GetString(line));
        var text = string.Concat(lines).Replace(Release.Version, writtenBy, StringComparison.Ordinal);
        using var snapshot = new MemoryStream(Encoding.UTF8.GetBytes(text));

        await cluster.RestoreAsync(snapshot, TestContext.Current.CancellationToken);

        Assert.Equal(needsSnapshot, cluster.NeedsSnapshot);
    }
}
