namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>The proxy of a node without tasks divides the requests between a canary and the other tasks.</summary>
public sealed class CanaryTests(CanaryTests.TwoHosts hosts) : IClassFixture<CanaryTests.TwoHosts>
{
    private readonly LabCluster lab = hosts.Lab;

    [Fact]
    public async Task A_canary_whose_requests_fail_is_rolled_back()
    {
        await CreateAsync("failing");

        await lab.RunAsync(
            "host1", "service", "update", "--detach", "--update-failure-action", "rollback", "--label-add", "orch.canary.replicas=1",
            "--label-add", "orch.canary.weight=50", "--label-add", "orch.canary.max_errors=10%",
            "--args", """nc -ll -p 3000 -e sh -c 'while read -r line && [ ${#line} -gt 1 ]; do :; done; printf "HTTP/1.0 500 No\r\n\r\n"'""",
            "failing");

        await Shell.EventuallyAsync(
            "the rollback",
            async () =>
            {
                await FetchAsync("failing", times: 20);
                return await lab.RunAsync("host1", "service", "inspect", "--format", "{{json .UpdateStatus}}", "failing");
            },
            status => status.Contains("rollback_", StringComparison.Ordinal));
        await lab.RunAsync("host1", "service", "rm", "failing");
    }

    [Fact]
    public async Task A_canary_gets_its_weight_of_the_requests()
    {
        await CreateAsync("weighted");

        await lab.RunAsync(
            "host1", "service", "update", "--canary-replicas", "1", "--canary-weight", "10%",
            "--args", $"sh -c '{RoutedHost.Program.Replace("hello", "canary", StringComparison.Ordinal)}'", "weighted");

        await Shell.EventuallyAsync(
            "20 responses of the canary among 200", () => FetchAsync("weighted", times: 200),
            result => result.Output.Split('\n') is var lines && (lines.Count("canary"), lines.Count("hello")) is (20, 180));
        await lab.RunAsync("host1", "service", "rm", "weighted");
    }

    private Task<string> CreateAsync(string name) => lab.RunAsync(
        "host1", "service", "create", "--name", name, "--replicas", "2", "--init", "--constraint", "node.hostname==host1",
        "--route", $"http://{name}.test", "busybox:latest", "sh", "-c", RoutedHost.Program);

    private Task<ShellResult> FetchAsync(string name, int times) => lab.InsideAsync(
        "switch", "curl", "-sS", "--noproxy", "*", "--max-time", "60", "--connect-to", $"::{lab.Address("host2")}:",
        $"http://{name}.test/?[1-{times}]");

    public sealed class TwoHosts() : SharedLab(2, "--managers", "1");
}
