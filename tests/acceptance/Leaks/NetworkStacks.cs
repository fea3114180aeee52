namespace Orchestrator.Tests.Acceptance.Leaks;

/// <summary>Stacks, each with a network, a published port and a task on each of three hosts.</summary>
internal static class NetworkStacks
{
    private static readonly string[] Networks =
        ["{}", "{driver_opts: {multicast: 'true'}}", "{driver_opts: {routed: 'true'}}", "{enable_ipv6: true}"];

    internal static async Task DeployAndRemoveAsync(CommandRunner orch, int count)
    {
        for (var number = 0; number < count; number++)
        {
            await orch.WithInput($$"""
                services:
                  web: {image: busybox, command: httpd -f, stop_signal: SIGKILL, deploy: {mode: global}, ports: ["{{9000 + number}}:80"]}
                networks:
                  default: {{Networks[number % Networks.Length]}}
                """).RunAsync($"stack deploy --detach -c - net{number}");
        }

        await orch.EventuallyAsync("service ls --filter mode=global --format {{.Replicas}}", $@"^(3/3\s*){{{count}}}$");
        await orch.RunAsync("stack rm " + string.Join(' ', Enumerable.Range(0, count).Select(number => $"net{number}")));
        await orch.EventuallyAsync("network ls --format {{.Name}}", @"(?s)^(?!.*net\d+_default)");
    }

    /// <summary>The links, addresses, routes, rules and neighbours of each host.</summary>
    internal static Task<string[]> ReadKernelStateAsync(LabCluster lab) => Task.WhenAll(lab.Hosts.Select(async host => string.Join('\n',
        (await lab.Inside(host).LinesAsync("""
            sh -ec 'ip -br link; ip -br address; ip route show table all; ip -6 route show table all; ip rule; ip -6 rule
            ip neighbour show nud permanent; bridge fdb show | sed -n "/ dst /p"; nft --stateless --terse list ruleset'
            """)).Order())));
}
