namespace Orchestrator.Tests.Integration.Cluster;

public sealed class RoleTests
{
    [Fact]
    public async Task Managers_join_by_token_answer_alike_and_change_roles()
    {
        await using var world = await ClusterWorld.StartAsync(managers: 2, workers: 1);
        await world.EventuallyAsync("ready/leader ready/reachable ready");
        await world.LoadBusyboxAsync();

        // Through a manager that does not lead: written by the leader, and seen here and there at once.
        (await world[1].OrchAsync("service", "create", "--name", "web", "--replicas", "3", "--detach", "busybox", "sleep", "infinity"))
            .Succeeded();
        Assert.Contains("web", (await world[1].OrchAsync("service", "ls")).Succeeded().Output, StringComparison.Ordinal);
        Assert.Contains("web", (await world[0].OrchAsync("service", "ls")).Succeeded().Output, StringComparison.Ordinal);
        await world.SpreadEventuallyAsync("web", "1 1 1", from: 1);

        var worker = await world.NodeAsync(2);
        Assert.Contains(
            "promoted to a manager", (await world[1].OrchAsync("node", "promote", worker)).Succeeded().Output, StringComparison.Ordinal);
        await world.EventuallyAsync("ready/leader ready/reachable ready/reachable");
        await world.EventuallyAsync("ready/leader ready/reachable ready/reachable", from: 2);

        var number = world.Number(0);
        Assert.NotNull(number);

        // The leader itself: it hands over, leaves Raft and goes on as a worker.
        (await world[2].OrchAsync("node", "demote", await world.NodeAsync(0))).Succeeded();
        await Shell.EventuallyAsync("a leader among the other two", () => world.NodeStatesAsync(from: 2),
            s => s is "ready ready/leader ready/reachable" or "ready ready/reachable ready/leader");
        // It is out of Raft before it has become a worker.
        await Shell.EventuallyAsync("no manager there", () => world[0].OrchAsync("node", "ls"),
            r => r.Error.Contains("not a swarm manager", StringComparison.Ordinal));
        await world.SpreadEventuallyAsync("web", "1 1 1", from: 1);
        await Shell.EventuallyAsync("no journal and no member number on the demoted manager",
            () => Task.FromResult((Directory.Exists($"{world[0].Root}/data/manager"), world.Number(0))), kept => kept is (false, null));
        var identity = await File.ReadAllTextAsync($"{world[0].Root}/data/swarm/node.json", TestContext.Current.CancellationToken);
        Assert.Matches("\"AddressLink\": ?\"[^\"]", identity); // by which it follows a new address

        // And back.
        (await world[1].OrchAsync("node", "promote", await world.NodeAsync(0))).Succeeded();
        await world.EventuallyAsync("ready/reachable ready/leader ready/reachable");
        Assert.NotNull(world.Number(0));
        Assert.NotEqual(number, world.Number(0)); // an empty journal is another member's
        Assert.DoesNotContain("\"Member\"", (await world[0].GetAsync("/nodes")).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_manager_that_was_demoted_and_promoted_while_it_was_cut_off_takes_part_again()
    {
        await using var world = await ClusterWorld.StartAsync(managers: 3, workers: 0);
        await world.EventuallyAsync("ready/leader ready/reachable ready/reachable");
        var node = await world.NodeAsync(2);
        (await world[0].OrchAsync("swarm", "update", "--node-lost-after", "2m")).Succeeded(); // a node that is down could not be promoted

        await world.CutAsync(2);
        (await world[0].OrchAsync("node", "demote", node)).Succeeded();
        await world.EventuallyAsync("ready/leader ready/reachable ready");
        (await world[0].OrchAsync("node", "promote", node)).Succeeded();
        await Shell.EventuallyAsync(
            "a third manager",
            () => world.NodeStatesAsync(), s => s.Split(' ').All(m => m.StartsWith("ready/", StringComparison.Ordinal)));
        // The session that would have notified it of the demotion is over.
        await Shell.EventuallyAsync("the session's end", () => Task.FromResult(world[2].DaemonLog),
            log => log.Contains("Lost the session", StringComparison.Ordinal));
        await world.HealAsync(2);

        await world.EventuallyAsync("ready/leader ready/reachable ready/reachable");
        await world.EventuallyAsync("ready/leader ready/reachable ready/reachable", from: 2);
    }
}
