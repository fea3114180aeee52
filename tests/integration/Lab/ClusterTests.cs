namespace Orchestrator.Tests.Integration.Lab;

/// <summary><c>orch lab up</c> ends with one cluster of all hosts, which outlives what the lab does to single ones.</summary>
public sealed class ClusterTests
{
    [Fact]
    public async Task A_labs_hosts_are_one_cluster_that_another_host_leads_when_the_leader_is_cut_off_or_without_power()
    {
        await using var lab = await LabCluster.UpAsync(4);
        var first = await Shell.EventuallyAsync("three managers and a worker, with the leader that host3 names", async () =>
        {
            var rows = (await lab.LabAsync("ls", "--format", "{{.Host}} {{.Role}} {{.Status}}")).Succeeded().Output;
            return (Rows: rows, Leader: await lab.LeaderAsync("host3"));
        }, seen => seen.Rows.Contains($"{seen.Leader} leader", StringComparison.Ordinal) && seen.Leader is not null
            && AnyLeader.In(seen.Rows, "leader", "manager")
                == "host1 manager ready\nhost2 manager ready\nhost3 manager ready\nhost4 worker ready\n");
        var cut = first.Leader!;
        var others = lab.Hosts.Take(3).Where(h => h != cut).ToList();

        await lab.CutAsync(cut);
        var second = await Shell.EventuallyAsync(
            "a leader among the others", () => lab.LeaderAsync(others[0]), l => l is not null && l != cut);
        await Shell.EventuallyAsync($"{cut} counted as down", () => StatusAsync(lab, second!, cut), s => s == "down");
        await lab.HealAsync();
        await Shell.EventuallyAsync($"{cut} back", () => StatusAsync(lab, cut, cut), s => s == "ready");

        await lab.PowerOffAsync(second!);
        var survivor = others.Single(h => h != second);
        var third = await Shell.EventuallyAsync(
            "a leader among those with power", () => lab.LeaderAsync(survivor), l => l is not null && l != second);
        await lab.PowerOnAsync();
        await Shell.EventuallyAsync($"{second} back", () => StatusAsync(lab, third!, second!), s => s == "ready");
        Assert.Equal("4", (await lab.OrchAsync(second!, "info", "--format", "{{.Swarm.Nodes}}")).Succeeded().Output.Trim());
    }

    private static async Task<string?> StatusAsync(LabCluster lab, string asked, string host)
    {
        var nodes = await lab.GetAsync(asked, "/nodes");
        return nodes.ValueKind != System.Text.Json.JsonValueKind.Array ? null : nodes.EnumerateArray()
            .Where(n => n.GetProperty("Description").GetProperty("Hostname").GetString() == host)
            .Select(n => n.GetProperty("Status").GetProperty("State").GetString()).FirstOrDefault();
    }
}
