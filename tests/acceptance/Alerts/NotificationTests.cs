using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Acceptance.Alerts;

/// <summary>The messages of three managers to a real ntfy server outside of the cluster.</summary>
public sealed class NotificationTests
{
    private const string Switch = "192.168.200.1";
    private const string Topic = $"http://{Switch}:8080/ops";

    /// <summary>The patterns of the messages that must not come twice.</summary>
    private readonly List<string> unique = [];

    [Fact]
    public async Task Each_problem_and_its_end_are_reported_once()
    {
        var ntfy = await ClientPrograms.CondaAsync("ntfy", "2.21.0");
        await using var lab = await LabCluster.UpAsync(3);
        var server = await lab.Inside("switch")
            .SpawnAsync($"'{ntfy}' serve --listen-http :8080 --visitor-request-limit-exempt-hosts {Switch}");
        await Wait.UntilAsync(() => MessagesAsync(lab));

        await ServiceFailsAsync(lab);
        await LeaderIsLostAsync(lab);
        await ReceiverHangsAsync(lab, server);
        await ManyServicesFailAsync(lab);
        await MajorityIsLostAsync(lab);

        var messages = await MessagesAsync(lab);
        Assert.All(unique, pattern => Assert.Single(messages, message => Regex.IsMatch(message, pattern)));
    }

    private async Task ServiceFailsAsync(LabCluster lab)
    {
        var orch = lab.Orch();
        await orch.DeployFileAsync("examples/stacks/notify.yml", "-d notify");
        await Wait.UntilAsync(() => lab.Network().GetAsync($"http://{lab.Endpoint("host1", 8090)}/cgi-bin/hook"));
        await orch.RunAsync(
            $"swarm update --notify slack=http://127.0.0.1:8090/cgi-bin/hook --notify ntfy={Topic} --notify-after 5s --notify-name größe");
        await orch.EventuallyAsync("service logs notify_receiver", "Critical: service notify_broken is down");
        await ArrivesOnceAsync(lab, "Critical: service notify_broken is down");
        await orch.RunAsync($"swarm update --notify ntfy={Topic}");
    }

    private async Task LeaderIsLostAsync(LabCluster lab)
    {
        var (leader, _) = await lab.RolesAsync();
        await lab.CutAsync(leader);
        // It is critical if the receiver's service goes down with the leader.
        await ArrivesOnceAsync(lab, $"(Warning|Critical): node {leader} is (down|unreachable) .*As a result, .*the quorum is at risk");
        await lab.HealAsync();
        await ArrivesOnceAsync(lab, $"Resolved[^|]*: node {leader} is (down|unreachable)");
    }

    private static async Task ReceiverHangsAsync(LabCluster lab, string server)
    {
        await lab.Inside("switch").RunAsync($"kill -STOP {server}");
        await lab.Orch().RunAsync("stack rm notify");
        await lab.Orch().EventuallyAsync("alert receivers", "has not responded");
        await lab.Inside("switch").RunAsync($"kill -CONT {server}");
        await ArrivesAsync(lab, "Resolved[^|]*: service notify_broken is down");
        await lab.Orch().EventuallyAsync("alert ls --format {{.Key}}", "^$");
    }

    private async Task ManyServicesFailAsync(LabCluster lab)
    {
        const string Unplaceable = "{image: busybox, network_mode: host, deploy: {placement: {constraints: [node.labels.a==b]}}}";
        var services = string.Concat(Enumerable.Range(1, 200).Select(number => $"  s{number}: {Unplaceable}\n"));
        await lab.Orch().WithInput($"services:\n{services}").RunAsync("stack deploy -d -c - many");
        await ArrivesOnceAsync(lab, @"\] 200 alerts \|");

        // The removal takes longer than a message waits for further alerts, so the 200 may end in several messages.
        await lab.Orch().RunAsync("stack rm many");
        await Wait.UntilAsync(async () => Assert.Equal(200, (await MessagesAsync(lab))
            .Select(message => Regex.Match(message, @"^[^|]*\] (?<count>\d+) alerts resolved \|[^|]* many_"))
            .Where(match => match.Success).Sum(match => int.Parse(match.Groups["count"].Value))));
    }

    private static async Task MajorityIsLostAsync(LabCluster lab)
    {
        await lab.PowerOffAsync("host2", "host3");
        await ArrivesAsync(lab, @"Critical: manager host1 finds no leader \| it reaches 1 of 3");
        await lab.PowerOnAsync("host2", "host3");
        await ArrivesAsync(lab, "Resolved: manager host1 finds no leader");
    }

    private Task ArrivesOnceAsync(LabCluster lab, string pattern)
    {
        unique.Add(pattern);
        return ArrivesAsync(lab, pattern);
    }

    private static Task ArrivesAsync(LabCluster lab, string pattern) => Shell.EventuallyAsync(
        $"/{pattern}/", () => MessagesAsync(lab), messages => messages.Any(message => Regex.IsMatch(message, pattern)), Wait.Timeout);

    /// <summary>Each has its title and its lines, with bars between them.</summary>
    private static async Task<string[]> MessagesAsync(LabCluster lab) =>
    [
        .. (await lab.Network().GetAsync($"{Topic}/json?poll=1")).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonNode.Parse(line)!).Select(message => $"{message["title"]}\n{message["message"]}".Replace("\n", " | ")),
    ];
}
