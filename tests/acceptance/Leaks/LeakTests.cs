namespace Orchestrator.Tests.Acceptance.Leaks;

/// <summary>Each round deploys and removes 50 stacks, with a network, a published port and a task on each of three hosts.</summary>
public sealed class LeakTests(ITestOutputHelper output)
{
    private const int Stacks = 50;

    private static readonly string[] Networks =
        ["{}", "{driver_opts: {multicast: 'true'}}", "{driver_opts: {routed: 'true'}}", "{enable_ipv6: true}"];

    [Fact]
    public async Task Removed_stacks_leave_no_links_rules_routes_or_memory()
    {
        await using var lab = await LabCluster.UpAsync(3, "--ipv6", "dual");
        foreach (var host in lab.Hosts)
            await lab.Inside(host).EventuallyAsync("ip -6 address show tentative up dev eth0", "^$");
        var before = await KernelStateAsync(lab);

        // A leak adds to every round. A single step of more than a tenth also happens without one, on a busy machine.
        var (first, second, third) = (await RoundAsync(), await RoundAsync(), await RoundAsync());
        Assert.DoesNotContain(0, first);
        Assert.DoesNotContain(first.Zip(second, third), host => HasGrown(host.First, host.Second) && HasGrown(host.Second, host.Third));

        static bool HasGrown(int before, int after) => after > before * 11 / 10;

        async Task<int[]> RoundAsync()
        {
            await DeployAndRemoveAsync(lab.Orch());
            await Wait.UntilAsync(async () => Assert.Equal(before, await KernelStateAsync(lab)));
            var memory = await Task.WhenAll(lab.Hosts.Select(host => LowestKilobytesAsync(lab.Inside(host))));
            output.WriteLine($"KiB of orch on each host: {string.Join(", ", memory)}");
            return memory;
        }
    }

    private static async Task DeployAndRemoveAsync(CommandRunner orch)
    {
        for (var number = 0; number < Stacks; number++)
        {
            await orch.WithInput($$"""
                services:
                  web: {image: busybox, command: httpd -f, stop_signal: SIGKILL, deploy: {mode: global}, ports: ["{{9000 + number}}:80"]}
                networks:
                  default: {{Networks[number % Networks.Length]}}
                """).RunAsync($"stack deploy --detach -c - s{number}");
        }
        await orch.EventuallyAsync("service ls --format {{.Replicas}}", $@"^(3/3\s*){{{Stacks}}}$");
        await orch.RunAsync("stack rm " + await orch.RunAsync("stack ls --format {{.Name}}"));
        await orch.EventuallyAsync("network ls -q --filter label=com.docker.stack.namespace", "^$");
    }

    private static Task<string[]> KernelStateAsync(LabCluster lab) => Task.WhenAll(lab.Hosts.Select(async host => string.Join('\n',
        (await lab.Inside(host).LinesAsync("""
            sh -ec 'ip -br link; ip -br address; ip route show table all; ip -6 route show table all; ip rule; ip -6 rule
            ip neighbour show nud permanent; bridge fdb show | sed -n "/ dst /p"; nft --stateless --terse list ruleset'
            """)).Order())));

    /// <summary>An idle daemon gathers 4 MiB of garbage in about a minute and then returns it, which is more than the margin.</summary>
    private static async Task<int> LowestKilobytesAsync(CommandRunner host)
    {
        var lowest = int.MaxValue;
        for (var sample = 0; sample < 25; sample++)
        {
            await Wait.SecondsAsync(3);
            lowest = Math.Min(lowest, await KilobytesAsync(host));
        }
        return lowest;
    }

    /// <summary>The anonymous memory of orch's processes.</summary>
    private static async Task<int> KilobytesAsync(CommandRunner host) => int.Parse(await host.WithInput(
        "cat /proc/[0-9]*/status | awk '/^Name:/ {own = $2 ~ /^orch/} own && /^RssAnon:/ {sum += $2} END {print sum}'").RunAsync("sh"));
}
