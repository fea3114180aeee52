using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Acceptance.Volumes;

public sealed class SmallStandbyTests
{
    private const string Stack = """
        services: {db: {image: busybox, command: sleep 1d, stop_signal: SIGKILL, volumes: ['data:/data']}}
        volumes: {data: {x-orch: {copies: 1, every: 1s}}}
        """;

    [Fact]
    public async Task A_standby_leaves_a_disk_that_its_volume_has_outgrown()
    {
        await using var lab = await LabCluster.UpAsync(3, "--disk", "host3=150m");
        var orch = lab.Orch();
        await orch.RunAsync("node update --availability pause host2");
        await orch.RunAsync("node update --availability pause host3");
        await orch.WithInput(Stack).RunAsync("stack deploy -c - shop");
        await orch.RunAsync("node update --availability active host3");
        await CopiedOnlyToAsync("host3");
        await orch.RunAsync("node update --availability active host2");

        await orch.RunAsync("exec shop_db dd if=/dev/urandom of=/data/table bs=1M count=160");

        await CopiedOnlyToAsync("host2");

        Task CopiedOnlyToAsync(string host) => Wait.UntilAsync(async () =>
        {
            var owned = Assert.Single(await lab.ListAsync<VolumeOverview>("host1", "/orch/volumes"));
            Assert.Equal([host], owned.Volume.Standbys.Select(node => owned.Names[node.Value]));
            Assert.True(owned.Volume.Status.Standbys is [{ Epoch: > 0, Error: null }]);
        });
    }
}
