namespace Orchestrator.Tests.Integration.Stacks;

/// <summary>A host whose routes overlap what networks are made from.</summary>
public sealed class TakenRangeTests
{
    [Fact]
    public async Task Networks_avoid_the_host_s_routes_or_wait_until_the_routes_are_gone()
    {
        await using var host = await OrchHost.StartAsync();
        await RouteAsync(host, "lan", "10.0.0.1/16");
        (await host.OrchAsync("swarm", "init")).Succeeded();
        await LoadBusyboxAsync(host);

        Assert.Equal("10.1.0.0/24", await SubnetAsync(host, "ingress"));
        (await DeployAsync(host, "free", "")).Succeeded();
        Assert.Equal("10.1.1.0/24", await SubnetAsync(host, "free_back"));

        var refused = await DeployAsync(host, "asked", "ipam: { config: [{ subnet: 10.0.9.0/24 }] }");
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("subnet 10.0.9.0/24 is free on no node", refused.Error, StringComparison.Ordinal);
        Assert.Contains("it overlaps the host's route 10.0.0.0/16 on lan", refused.Error, StringComparison.Ordinal);

        (await host.OrchAsync("network", "create", "--driver", "overlay", "--subnet", "10.7.7.0/24", "late")).Succeeded();
        await RouteAsync(host, "vpn", "10.7.0.1/16");
        await Shell.EventuallyAsync("the manager's knowledge of the route", () => host.GetAsync("/nodes"),
            nodes => nodes.ToString().Contains("10.7.0.0/16", StringComparison.Ordinal));
        (await host.OrchAsync("service", "create", "--detach", "--name", "waits", "--network", "late", "busybox:latest", "sleep", "1000"))
            .Succeeded();
        await Shell.EventuallyAsync("a reason", () => host.OrchAsync("service", "ps", "--no-trunc", "waits"),
            r => r.Output.Contains("network's addresses already in use on 1 node: 10.7.7.0/24", StringComparison.Ordinal));
        (await host.InsideAsync("ip", "link", "delete", "vpn")).Succeeded();
        await Shell.EventuallyAsync("the task that waited", () => host.TaskPidsAsync("waits"), pids => pids.Count == 1);
    }

    [Fact]
    public async Task A_task_that_is_never_restarted_starts_when_a_route_is_gone_that_came_a_moment_before_it()
    {
        await using var host = await OrchHost.StartAsync();
        (await host.OrchAsync("swarm", "init")).Succeeded();
        await LoadBusyboxAsync(host);
        (await host.OrchAsync("network", "create", "--driver", "overlay", "--subnet", "10.7.7.0/24", "late")).Succeeded();

        // The node reports its routes every few seconds, so nearly always the task is placed before the manager knows of this one.
        await RouteAsync(host, "vpn", "10.7.0.1/16");
        (await host.OrchAsync(
            "service", "create", "--detach", "--name", "once", "--restart-condition", "none", "--restart-delay", "1s", "--network", "late",
            "busybox:latest", "sleep", "1000")).Succeeded();
        await Shell.EventuallyAsync("a reason", () => host.OrchAsync("service", "ps", "--no-trunc", "once"),
            r => r.Output.Contains("10.7.7.0/24", StringComparison.Ordinal));
        (await host.InsideAsync("ip", "link", "delete", "vpn")).Succeeded();
        await Shell.EventuallyAsync("the task that waited", () => host.TaskPidsAsync("once"), pids => pids.Count == 1);
    }

    private static async Task LoadBusyboxAsync(OrchHost host)
    {
        var image = Path.Combine(host.Root, "busybox.tar");
        await File.WriteAllBytesAsync(image, TestImages.Busybox());
        (await host.OrchAsync("image", "load", "-i", image)).Succeeded();
    }

    private static async Task RouteAsync(OrchHost host, string link, string address) =>
        (await host.InsideAsync("sh", "-ec", $"ip link add {link} type bridge; ip addr add {address} dev {link}; ip link set {link} up"))
            .Succeeded();

    private static async Task<string?> SubnetAsync(OrchHost host, string network) =>
        (await host.GetAsync($"/networks/{network}")).GetProperty("IPAM").GetProperty("Config")[0].GetProperty("Subnet").GetString();

    private static async Task<ShellResult> DeployAsync(OrchHost host, string name, string network)
    {
        var file = Path.Combine(host.Root, $"{name}.yml");
        await File.WriteAllTextAsync(file, $$"""
            services:
              app: { image: "busybox:latest", command: ["sleep", "1000"], networks: [back] }
            networks:
              back: { {{network}} }
            """);
        return await host.OrchAsync("stack", "deploy", "-c", file, name);
    }
}
