namespace Orchestrator.Tests.Acceptance.Volumes;

public sealed class CloneTests
{
    [Theory]
    [InlineData("1")]
    [InlineData("2")]
    public async Task A_clone_of_a_worker_or_a_manager_is_named_and_leaves_without_its_original(string managers)
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", managers);
        var (orch, clone) = (lab.Orch(), lab.Orch("host3"));
        await orch.RunAsync("swarm update --dispatcher-heartbeat 2s");
        var (original, own) = (lab.DataRoot("host2"), lab.DataRoot("host3"));
        var address = await clone.RunAsync("info --format {{.Swarm.NodeAddr}}");
        await lab.PowerOffAsync("host2", "host3");
        var copy = $"rm -r {own}/swarm; cp -a {original}/swarm {own}; [ ! -d {original}/manager ] || cp -a {original}/manager {own}";
        (await Shell.RunAsync("sh", ["-ec", copy])).Succeeded();
        await lab.PowerOnAsync("host2");
        await lab.Orch("host2").EventuallyAsync("info --format {{.Swarm.LocalNodeState}}", "^active");
        await orch.EventuallyAsync("service create --quiet --constraint node.hostname==host2 busybox:latest sleep 1000");

        await lab.PowerOnAsync("host3");

        await orch.EventuallyAsync("node inspect host2", $"the host at {address} has this node");
        await clone.EventuallyAsync("info --format {{.Swarm.Error}}", "is a clone of node");
        await lab.RestartDaemonsAsync("host3");
        await clone.ShowsAsync("info --format {{.Swarm.Error}}", "is a clone of node");
        Assert.Empty(await clone.LinesAsync("ps --quiet"));
        await clone.RunAsync("swarm leave --force");
        var role = managers == "1" ? "worker" : "manager";
        await orch.ShowsAsync("node inspect --format {{.Status.State}}/{{.Spec.Role}} host2", $"^ready/{role}");
        Assert.Single(await lab.Orch("host2").LinesAsync("ps --all --quiet"));
    }
}
