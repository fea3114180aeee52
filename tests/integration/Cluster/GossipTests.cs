using System.Text.Json;

namespace Orchestrator.Tests.Integration.Cluster;

/// <summary>
/// The output of <c>orch node ls</c> for three managers while one is cut off, is paused, is killed, stops and leaves; writes go on
/// meanwhile.
/// </summary>
public sealed class GossipTests
{
    [Fact]
    public async Task Managers_report_each_others_status_through_every_kind_of_failure()
    {
        await using var lab = await LabCluster.UpAsync(3);
        await ShowsAsync(lab, "Reachable reachable");

        await lab.CutAsync("host3");
        await ShowsAsync(lab, "Unreachable unreachable");
        await WritesAsync(lab, "host2", "cut");
        await lab.HealAsync();
        await ShowsAsync(lab, "Reachable reachable");

        await SignalAsync(lab.DaemonPid("host3"), "STOP");
        try
        {
            await ShowsAsync(lab, "Unreachable unreachable");
            await WritesAsync(lab, "host2", "frozen");
        }
        finally
        {
            await SignalAsync(lab.DaemonPid("host3"), "CONT");
        }

        await ShowsAsync(lab, "Reachable reachable");

        await lab.KillDaemonAsync("host3");
        await ShowsAsync(lab, "Unreachable unreachable");
        await WritesAsync(lab, "host2", "killed");

        // Back while another one is away, and known at once all the same.
        await lab.StartDaemonsAsync("host3");
        await ShowsAsync(lab, "Reachable reachable");

        // The leader hands over before it stops, so the next write waits for no election.
        var led = (await Shell.EventuallyAsync("a leader", () => lab.LeaderAsync("host2"), l => l is not null))!;
        var other = led == "host2" ? "host1" : "host2";
        await lab.RestartDaemonsAsync(led);
        await WritesAsync(lab, other, "upgraded");
        Assert.NotEqual(led, await lab.LeaderAsync(other));

        // Until the leader hears that one again, host3 is needed for a majority, and its demotion is refused.
        await ShowsAsync(lab, "Reachable reachable");
        (await lab.OrchAsync("host2", "node", "demote", "host3")).Succeeded();
        await Shell.EventuallyAsync("two managers", () => SeenAsync(lab, "host2"),
            s => s.Contains("host1", StringComparison.Ordinal) && !s.Contains("host3", StringComparison.Ordinal));
        await WritesAsync(lab, "host2", "demoted");
    }

    /// <summary>Waits until host2 says this of host3, and sees the two others.</summary>
    private static Task ShowsAsync(LabCluster lab, string third) => Shell.EventuallyAsync($"host3 as {third}", () => SeenAsync(lab, "host2"),
        s => AnyLeader.In(s, "Leader", "Reachable") == $"host1 Reachable reachable, host2 Reachable reachable, host3 {third}");

    /// <summary>The column of <c>node ls</c>, and what the managers hear of each other.</summary>
    private static async Task<string> SeenAsync(LabCluster lab, string asked)
    {
        var listed = await lab.OrchAsync(asked, "node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}");
        var nodes = await lab.GetAsync(asked, "/nodes");
        var seen = nodes.ValueKind != JsonValueKind.Array ? [] : nodes.EnumerateArray()
            .Where(n => n.TryGetProperty("ManagerStatus", out var status) && status.TryGetProperty("Seen", out _))
            .ToDictionary(n => n.GetProperty("Description").GetProperty("Hostname").GetString()!,
                n => n.GetProperty("ManagerStatus").GetProperty("Seen").GetProperty("State").GetString());
        return string.Join(", ", listed.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(line => line.Trim().Contains(' ', StringComparison.Ordinal))
            .Select(line => $"{line} {seen.GetValueOrDefault(line.Split(' ')[0], "not seen")}"));
    }

    private static async Task WritesAsync(LabCluster lab, string asked, string what) =>
        (await lab.OrchAsync(asked, "service", "create", "--detach", "--replicas", "0", "--name", what, "busybox")).Succeeded();

    private static async Task SignalAsync(int daemon, string signal) =>
        (await Shell.RunAsync("kill", [$"-{signal}", $"{daemon}"])).Succeeded();
}
