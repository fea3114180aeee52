namespace Orchestrator.Tests.Integration.Cluster;

public sealed class BackupTests(ITestOutputHelper output)
{
    [Fact]
    public async Task A_swarm_comes_back_from_its_backup_and_its_worker_runs_on()
    {
        await using var world = await ClusterWorld.StartAsync(managers: 1, workers: 1);
        await world.LoadBusyboxAsync();
        (await world[0].ClientAsync("orch", "hidden", "secret", "create", "kept", "-")).Succeeded();
        (await world[0].OrchAsync(
            "service", "create", "--name", "web", "--replicas", "2", "--secret", "kept", "--detach", "busybox", "sleep", "infinity"))
            .Succeeded();
        await world.SpreadEventuallyAsync("web", "1 1");
        var (token, manager, worker) = (await world.TokenAsync("worker"), await world.NodeAsync(0), await world.NodeAsync(1));
        var before = await world[0].TaskPidsAsync("web");
        var (passphrase, file) = ($"{world[0].Root}/passphrase", $"{world[0].Root}/swarm.orch-backup");
        await File.WriteAllTextAsync(passphrase, "correct horse\n");
        (await world[0].OrchAsync("swarm", "backup", "--passphrase-file", passphrase, file)).Succeeded();
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));

        // Made after the backup, on the worker too: the restored swarm does not know it.
        (await world[0].OrchAsync("service", "create", "--name", "late", "--mode", "global", "--stop-grace-period", "100ms", "--detach",
            "busybox", "sleep", "infinity"))
            .Succeeded();
        await world.SpreadEventuallyAsync("late", "1 1");
        (await world[0].OrchAsync("swarm", "leave", "--force")).Succeeded();

        await File.WriteAllTextAsync($"{passphrase}.wrong", "wrong horse");
        var refused = await world[0].OrchAsync("swarm", "restore", "--passphrase-file", $"{passphrase}.wrong", file);
        Assert.Contains("the passphrase is wrong", refused.Error, StringComparison.Ordinal);
        Assert.Contains("inactive", (await world[0].GetAsync("/info")).GetProperty("Swarm").ToString(), StringComparison.Ordinal);

        output.WriteLine((await world[0].OrchAsync("swarm", "restore", "--passphrase-file", passphrase, file)).Succeeded().Output);
        await world.EventuallyAsync("ready/leader ready");
        var after = await Shell.EventuallyAsync("two tasks", () => world[0].TaskPidsAsync("web"), tasks => tasks.Count == 2);
        Assert.Equal((manager, worker, token), (await world.NodeAsync(0), await world.NodeAsync(1), await world.TokenAsync("worker")));
        Assert.Single(before, task => after.GetValueOrDefault(task.Key) == task.Value); // the worker's container was not touched
        await Shell.EventuallyAsync("no task of the unknown service", () => world[1].OrchAsync("ps", "--format", "{{.Names}}"),
            r => r.ExitCode == 0 && !r.Output.Contains("late", StringComparison.Ordinal));
        Assert.Contains("already part of a swarm",
            (await world[0].OrchAsync("swarm", "restore", "--passphrase-file", passphrase, file)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_that_a_crash_breaks_leaves_nothing_or_the_swarm()
    {
        await using var world = await ClusterWorld.StartAsync(managers: 1, workers: 0);
        var (passphrase, file) = ($"{world[0].Root}/passphrase", $"{world[0].Root}/swarm.orch-backup");
        await File.WriteAllTextAsync(passphrase, "correct horse");
        (await world[0].ClientAsync("orch", "blue", "config", "create", "kept", "-")).Succeeded();
        (await world[0].OrchAsync("swarm", "backup", "--passphrase-file", passphrase, file)).Succeeded();
        Func<NodeRoleState, bool>[] instants = [t => t.Certificate is not null, t => t.Journal, t => t.Tables, t => t.Role is not null];
        foreach (var instant in instants)
        {
            (await world[0].OrchAsync("swarm", "leave", "--force")).Succeeded();
            var restoring = world[0].OrchAsync("swarm", "restore", "--passphrase-file", passphrase, file);
            await Shell.AtOnceAsync(() => instant(NodeRoleState.Read(world[0])));
            await world[0].KillDaemonAsync();
            await restoring;
            var begun = NodeRoleState.Read(world[0]).Role is not null;
            await world[0].StartDaemonAsync();
            output.WriteLine($"killed, and then {(begun ? "a swarm" : "nothing")}");
            if (!begun)
            {
                var left = NodeRoleState.Read(world[0]);
                Assert.Equal((null, null, false), (left.Role, left.Certificate, left.Journal));
                (await world[0].OrchAsync("swarm", "restore", "--passphrase-file", passphrase, file)).Succeeded();
            }

            Assert.Contains("kept", (await world[0].OrchAsync("config", "ls")).Succeeded().Output, StringComparison.Ordinal);
        }
    }
}
