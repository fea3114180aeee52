namespace Orchestrator.Tests.Acceptance.Volumes;

public sealed class FailedDiskTests
{
    [Fact]
    public async Task A_volume_fails_over_from_a_disk_that_hangs_and_the_node_comes_back_when_it_wakes()
    {
        await using var lab = await VolumeLab.UpWithAsync(
            ["--speed", "3", "--disk", "host2=600m", "--disk", "host3=600m"],
            "orch.copies=1", "orch.every=2s", "orch.failover.after=20s", "orch.failover.max_age=1h");
        var (orch, first) = (lab.Hosts.Orch(), await lab.RunningAsync());
        await lab.CopiedAsync();

        // The data root is the mount of the lab's own disk: with any other folder, this would freeze the machine's.
        var disk = lab.Hosts.DataRoot(first.Host);
        await CommandRunner.Machine.RunAsync($"mountpoint {disk}");
        await CommandRunner.Machine.RunAsync($"fsfreeze --freeze {disk}");
        try
        {
            await orch.EventuallyAsync("node ls", $"{first.Host} +Ready .*DiskFailed");
            Assert.NotEqual(first.Host, (await lab.RunningAsync(epoch: 2)).Host);
            await orch.EventuallyAsync("volume ls", $"node {first.Host} has an old copy");
        }
        finally
        {
            await CommandRunner.Machine.RunAsync($"fsfreeze --unfreeze {disk}");
        }

        await orch.EventuallyAsync("volume ls", $"--from {first.Host}:data.diverged-1");
        await lab.UntilAsync("the node is the standby", volume => volume.Status.Standbys.Any(standby => standby.Epoch == 2));
        Assert.Empty(await lab.ContainersAsync(first.Host));
    }
}
