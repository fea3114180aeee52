using System.Text.Json.Nodes;
using static Orchestrator.Tests.Acceptance.SharedFolders.FolderScene;

namespace Orchestrator.Tests.Acceptance.SharedFolders;

/// <summary>The locks of a shared folder under signals, hung programs and lost nodes.</summary>
public sealed class FolderLockTests
{
    [Fact]
    public async Task Two_hundred_waits_on_three_nodes_are_interrupted_fifty_times_without_a_hang_or_a_second_holder()
    {
        await using var lab = await LabCluster.UpAsync(3);
        using var app = await DeployAsync(lab);

        var reports = await Task.WhenAll(lab.Hosts.Select(host => lab.Inside(host).RunAsync($"python3 {Client} interrupt {Mount} 50")));

        Assert.Equal((201 * 50, 0), (Sum("interrupted") + Sum("granted"), Sum("wrong")));
        Assert.InRange(Sum("granted"), 25, 201 * 25);

        int Sum(string result) => reports.Sum(report => (int)JsonNode.Parse(report)![result]!);
    }

    [Fact]
    public async Task The_holder_of_a_lock_reads_what_the_last_one_wrote_while_others_open_the_file()
    {
        await using var lab = await LabCluster.UpAsync(2);
        using var app = await DeployAsync(lab);

        await Task.WhenAll(
            from host in lab.Hosts from _ in Enumerable.Range(0, 6) select lab.Inside(host).RunAsync($"python3 {Client} count {Mount} 1000"));

        Assert.Equal("12000 12000", await lab.Inside("host1").RunAsync($"sh -c 'echo $(cat {Mount}/flock {Mount}/fcntl)'"));
    }

    [Fact]
    public async Task A_server_that_hangs_is_replaced_and_the_holder_keeps_its_lock_but_a_client_that_hangs_goes_with_its_task()
    {
        await using var lab = await LabCluster.UpAsync(2);
        using var app = await DeployAsync(lab);
        var primary = await PrimaryAsync(lab);
        var other = lab.Hosts.First(host => host != primary);
        var (holder, innocent) = (await HoldLockAsync(lab, other), await ContainerAsync(lab, primary));

        await SignalAsync(lab, primary, "STOP", "^[/a-z]*glusterfsd ");
        await lab.Inside(primary).EventuallyAsync($"sh -c 'flock -n -E 7 {Mount}/lock true; echo $?'", "^7$");
        Assert.Equal(holder, await ContainerAsync(lab, other));

        await SignalAsync(lab, other, "STOP", "^[/a-z]*glusterfs ");
        await lab.Inside(primary).RunAsync($"flock {Mount}/lock true");
        await lab.Inside(other).EventuallyAsync($"cat {Mount}/{holder}", "held");
        Assert.DoesNotContain(holder, await ContainerAsync(lab, other), StringComparison.Ordinal);
        await app.Orch.EventuallyAsync("service ps --no-trunc --format {{.Error}} app_web", "shared folder app_uploads");
        Assert.Equal(innocent, await ContainerAsync(lab, primary));
    }

    [Theory]
    [InlineData("a partition of its node")]
    [InlineData("a partition of the primary")]
    [InlineData("a crash of its relay")]
    public async Task A_holder_has_ended_when_another_gets_its_lock_after(string fault)
    {
        await using var lab = await LabCluster.UpAsync(3);
        using var app = await DeployAsync(lab, ", copies: 1, every: 1s");
        var primary = await PrimaryAsync(lab);
        var node = fault.EndsWith("primary", StringComparison.Ordinal) ? primary : lab.Hosts.Last(host => host != primary);
        var waiter = lab.Hosts.First(host => host != primary && host != node);
        var holder = await HoldLockAsync(lab, node);
        await lab.Inside("switch").EventuallyAsync($"sh -c 'find {lab.Folder}/hosts/*/data/volumes -name {holder} | wc -l'", "^2$");

        if (fault.EndsWith("relay", StringComparison.Ordinal))
            await SignalAsync(lab, node, "KILL", " share-relay --socket");
        else
            await lab.CutAsync(node);

        await lab.Inside(waiter).EventuallyAsync($"flock -w 5 {Mount}/lock true");
        await lab.Inside(node).RunAsync("sh -c '! pgrep -x flock'");
    }
}
