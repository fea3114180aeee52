namespace Orchestrator.Tests.Acceptance.Deploys;

/// <summary>Each change goes to sites of one and of five replicas, in both update orders, while a client sends requests to each.</summary>
public sealed class BadDeployTests(ITestOutputHelper output)
{
    private const string StartFirst = "start-first";
    private const string OtherPort = "httpd -f -p 8000 -h /etc";

    [Fact]
    public Task A_fault_that_is_known_before_the_program_runs_fails_no_request() => RunAsync(
        (_, _) => true,
        new("image", new() { Image = "localhost:1/nope", Keys = "pull_policy: never" }),
        new("memory", new() { Resources = "{reservations: {memory: 9000G}}" }),
        new("mount", new() { Keys = "volumes: [{type: bind, source: /no/such/folder, target: /data}]" }),
        new("disk", new() { Host = "host2" }),
        new("program", new() { Command = "no-such-program" }));

    [Fact]
    public Task A_program_that_never_serves_fails_no_request_if_it_starts_first() => RunAsync(
        (order, _) => order == StartFirst,
        new("crash", new() { Command = "sh -c 'echo DATABASE_URL is not set; exit 3'" }),
        new("health", new() { Keys = "healthcheck: {test: [CMD, curl, localhost], interval: 1s, retries: 3}" }));

    [Fact]
    public Task A_wrong_or_changed_port_fails_no_request_while_another_task_can_serve() => RunAsync(
        (order, replicas) => order == StartFirst || replicas > 1,
        new("port", new() { Command = OtherPort }),
        new("target", new() { Target = 8000 }),
        new("both", new() { Command = OtherPort, Target = 8000 }, ExitCode: 0));

    [Fact]
    public Task A_crash_within_the_monitor_period_fails_the_deploy() => RunAsync(
        (_, _) => false, new Change("late", new() { Command = "sh -c 'httpd -p 80 -h /etc; sleep 3; echo lost the database; exit 3'" }));

    /// <param name="keepsServing">Whether no request may fail with this order and number of replicas.</param>
    private async Task RunAsync(Func<string, int, bool> keepsServing, params Change[] changes)
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        // The disk of host2 is full: no directory for a container can be made there.
        var root = await lab.Orch("host2").RunAsync("info --format {{.DockerRootDir}}");
        await lab.Inside("host2").RunAsync($"mount -t tmpfs -o size=4k,nr_inodes=1 full {root}/containers");
        var orch = lab.Orch().WithVariable("ORCH_MONITOR", "");
        var lastPort = 8000;

        await Task.WhenAll(
            from change in changes
            from order in new[] { "stop-first", StartFirst }
            from replicas in new[] { 1, 5 }
            select DeployAsync(change, order, replicas, ++lastPort));

        async Task DeployAsync(Change change, string order, int replicas, int port)
        {
            var stack = $"{change.Name}-{order}-{replicas}";
            var (url, outside) = ($"http://{lab.Endpoint("host1", port)}/hostname", lab.Network());
            await orch.WithInput(new Site().Write(port, order, replicas)).RunAsync($"stack deploy -q -c - {stack}");
            await using var client = new Repeater(_ => outside.GetAsync(url), pause: 0.2) { Name = stack };
            await client.ProgressAsync();
            await orch.WithInput(change.Site.Write(port, order, replicas)).ExitsAsync($"stack deploy -c - {stack}", change.ExitCode);
            await Wait.SecondsAsync(5);
            await client.StopAsync();
            output.WriteLine($"{client}");
            Assert.False(keepsServing(order, replicas) && client.Failures.Count > 0, $"{client}");
        }
    }

    private sealed record Change(string Name, Site Site, int ExitCode = 1);
}
