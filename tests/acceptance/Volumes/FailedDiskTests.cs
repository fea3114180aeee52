namespace Orchestrator.Tests.Acceptance.Volumes;

public sealed class FailedDiskTests
{
    [Fact]
    public async Task A_volume_fails_over_from_a_frozen_disk_with_its_last_write_and_the_node_comes_back_when_it_thaws()
    {
        await using var lab = await UpAsync();
        var (orch, first) = (lab.Hosts.Orch(), await lab.RunningAsync());
        var disk = await WriteAfterCopyAsync(lab, first);
        await CommandRunner.Machine.RunAsync($"fsfreeze --freeze {disk}");
        try
        {
            await orch.EventuallyAsync("node ls", $"{first.Host} +Ready .*DiskFailed");
            var second = await lab.RunningAsync(epoch: 2);
            Assert.Equal((VolumeLab.Other(first.Host), "written"), (second.Host, await lab.ExecAsync(second, "cat /data/last")));
            await orch.EventuallyAsync("volume ls", $"node {first.Host} has an old copy");
        }
        finally
        {
            await CommandRunner.Machine.RunAsync($"fsfreeze --unfreeze {disk}");
        }

        await lab.UntilAsync("the node is the standby", volume => volume.Status.Standbys.Any(standby => standby.Epoch == 2));
        Assert.Empty(await lab.ContainersAsync(first.Host));
    }

    [Fact]
    public async Task A_volume_moves_off_a_full_disk_while_another_program_takes_every_freed_block()
    {
        await using var lab = await UpAsync();
        var first = await lab.RunningAsync();
        var disk = await WriteAfterCopyAsync(lab, first);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        var filling = FillAsync($"{disk}/filler", ends.Token);
        try
        {
            var target = VolumeLab.Other(first.Host);
            await lab.Hosts.Orch().EventuallyAsync("node ls", $"{first.Host} +Ready .*DiskFull");
            await lab.OrchAsync("volume", "move", "--detach", "data", target);
            var second = await lab.RunningAsync(epoch: 2);
            Assert.Equal((target, "written"), (second.Host, await lab.ExecAsync(second, "cat /data/last")));
        }
        finally
        {
            await ends.CancelAsync();
            await filling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private static Task<VolumeLab> UpAsync() => VolumeLab.UpWithAsync(
        ["--speed", "3", "--disk", "host2=300m", "--disk", "host3=300m"], "orch.copies=1", "orch.every=1h", "orch.failover.after=20s");

    /// <summary>Makes a write that the standby lacks, and returns the host's data root.</summary>
    private static async Task<string> WriteAfterCopyAsync(VolumeLab lab, (string Host, string Container) task)
    {
        await lab.UntilAsync("a standby copy", volume => volume.Status.Standbys.Any(standby => standby.Epoch == 1));
        await lab.ExecAsync(task, "echo written >/data/last");

        // The data root is the mount of the lab's own disk: with any other folder, a test would freeze or fill the machine's.
        var disk = lab.Hosts.DataRoot(task.Host);
        await CommandRunner.Machine.RunAsync($"mountpoint {disk}");
        return disk;
    }

    /// <summary>Allocates the blocks without writing them.</summary>
    private static async Task FillAsync(string path, CancellationToken stop)
    {
        for (var (number, bytes) = (0, 64L << 20); ; number++)
        {
            try
            {
                File.OpenHandle($"{path}{number}", FileMode.Create, FileAccess.Write, preallocationSize: bytes).Dispose();
                bytes *= 2;
            }
            catch (IOException)
            {
                bytes = Math.Max(bytes / 2, 1024); // the disk has less space than that
                await Task.Delay(TimeSpan.FromMilliseconds(bytes > 1024 ? 0 : 5), TimeProvider.System, stop);
            }
        }
    }
}
