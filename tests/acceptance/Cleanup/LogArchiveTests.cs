namespace Orchestrator.Tests.Acceptance.Cleanup;

/// <summary>The logs of tasks that the cluster has deleted.</summary>
public sealed class LogArchiveTests
{
    [Fact]
    public async Task A_crash_loop_on_another_node_keeps_its_first_failure_in_an_archive_that_is_full()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1", "--daemon-arg=--task-logs-max-size=24k");
        var orch = lab.Orch();
        await orch.RunAsync("service create -d --name loop --restart-delay 200ms --constraint node.hostname==host2 "
            + "--mount source=state,target=/state busybox sh -c 'mkdir /state/once && echo CAUSE; exit 1'");

        var log = await orch.EventuallyAsync("service logs --since 24h loop", "WARNING: some lines of loop .* are gone on host2");
        Assert.Matches(@"loop\.1\.\w+@host2 +\| CAUSE", log);
        await lab.Orch("host2").ShowsAsync("system df", "Task Logs");
    }
}
