namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>The cluster goes on from other data than its record names.</summary>
public sealed class PromotionTests
{
    [Fact]
    public async Task An_operator_promotes_the_standby_and_then_goes_back_to_the_data_of_the_node_that_has_returned()
    {
        await using var lab = await VolumeLab.UpAsync("orch.copies=1", "orch.every=1h", "orch.failover=manual");
        var (orch, first) = (lab.Hosts.Orch(), await lab.RunningAsync());
        await orch.EventuallyAsync("volume ls", "1/1");
        await lab.ExecAsync(first, "echo last >/data/row");
        await orch.RefusedAsync("volume promote data", "loses no write");
        await lab.Hosts.PowerOffAsync(first.Host);
        await orch.EventuallyAsync("volume ls", "the failover of volume data is manual");

        await orch.ShowsAsync("volume promote data", "is failing over to its standby copy.*Volume data is promoted");
        var second = await lab.RunningAsync(epoch: 2);
        await lab.ExecAsync(second, "test ! -e /data/row && echo other >/data/row");
        await lab.Hosts.PowerOnAsync(first.Host);
        await orch.EventuallyAsync("volume inspect data", $"--from {first.Host}:data.diverged-1");

        await orch.RefusedAsync($"volume promote data --from {first.Host}:data.diverged-7", "no such copy");
        await orch.RunAsync("volume promote data --from data.diverged-1");
        Assert.Equal("last", await lab.ExecAsync(await lab.RunningAsync(epoch: 3), "cat /data/row"));
        await Wait.UntilAsync(async () => Assert.Equal("other", await lab.ReadAsync(second.Host, "data.diverged-2", "row")));
    }

    [Fact]
    public async Task A_swarm_that_is_restored_from_before_a_move_goes_on_with_every_write()
    {
        await using var lab = await VolumeLab.UpAsync();
        using var folder = new ScratchFolder();
        var (orch, first) = (lab.Hosts.Orch().WithVariable("ORCH_BACKUP_PASSPHRASE", "a long passphrase"), await lab.RunningAsync());
        await orch.RunAsync($"swarm backup {folder.At("swarm")}");
        await orch.RunAsync($"volume move data {VolumeLab.Other(first.Host)}");
        var second = await lab.RunningAsync(epoch: 2);
        await lab.ExecAsync(second, "echo later >/data/row");

        await lab.Hosts.PowerOffAsync(VolumeLab.Manager);
        await CommandRunner.Machine.RunAsync($"rm -r {lab.Hosts.DataRoot(VolumeLab.Manager)}");
        await lab.Hosts.PowerOnAsync(VolumeLab.Manager);
        await orch.RunAsync($"swarm restore {folder.At("swarm")}");

        await orch.EventuallyAsync("service ps db", $"{second.Host} +Running +Running");
        await Wait.UntilAsync(async () => Assert.Equal("later", await lab.ExecAsync(await lab.RunningAsync(epoch: 2), "cat /data/row")));
    }
}
