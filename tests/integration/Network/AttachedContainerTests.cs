using System.Text.Json;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Containers that somebody started by hand on a network of the cluster: one manager, two workers.</summary>
public sealed class AttachedContainerTests
{
    [Fact]
    public async Task Containers_and_tasks_reach_each_other_on_all_hosts_and_come_back_after_crashes_without_a_manager()
    {
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1");
        await DoAsync(lab, "host1", "network", "create", "-d", "overlay", "--attachable", "net");
        await DoAsync(
            lab, "host2", "run", "-d", "--name", "left", "--restart", "always", "--network", "net", "busybox", "sleep", "1000000");
        await DoAsync(lab, "host3", "run", "-d", "--name", "right", "--network", "net", "--network-alias", "other", "--ip", "10.0.1.77",
            "busybox", "sleep", "1000000");
        await DoAsync(lab, "host1", "service", "create", "--name", "web", "--network", "net", "--constraint", "node.role==manager",
            "busybox", "sleep", "1000000");
        var task = (await DoAsync(lab, "host1", "ps", "-q")).Trim();
        var address = await AddressAsync(lab, "host2", "left");
        foreach (var (host, container) in new[] { ("host1", task), ("host2", "left"), ("host3", "right") })
        {
            foreach (var other in new[] { "left", "right", "other", "web", "10.0.1.77", address })
                await PingAsync(lab, host, container, other);
        }

        // A short-lived container is like any other: its first look-up finds the others, and it leaves nothing.
        await DoAsync(lab, "host2", "run", "--rm", "--network", "net", "busybox", "busybox", "ping", "-c1", "other");
        await Shell.EventuallyAsync("two are left", () => lab.OrchAsync("host1", "network", "inspect", "net"),
            r => Names(r.Output).SequenceEqual(["left", "right", task]));

        await lab.CrashDaemonsAsync("host2", "host3");
        await PingAsync(lab, "host2", "left", "other");
        await lab.PowerOffAsync("host1", "host2");
        await lab.PowerOnAsync("host2");
        await Shell.EventuallyAsync("it runs again", () => lab.OrchAsync("host2", "ps", "-q"), r => r.Succeeded().Output.Length > 0);
        Assert.Equal(address, await AddressAsync(lab, "host2", "left"));
        await PingAsync(lab, "host3", "right", address);
        Assert.Contains("no manager is available",
            await RefusedAsync(lab, "host2", "run", "--name", "late", "--network", "net", "busybox", "true"), StringComparison.Ordinal);
        Assert.DoesNotContain("late", await DoAsync(lab, "host2", "ps", "-a"), StringComparison.Ordinal);

        await lab.PowerOnAsync("host1");
        await Shell.EventuallyAsync("the manager knows it still", () => lab.OrchAsync("host1", "network", "rm", "net"),
            r => r.Error.Contains("container left on node host2", StringComparison.Ordinal));
        await PingAsync(lab, "host3", "right", "left");
    }

    [Fact]
    public async Task An_impossible_attachment_is_refused_with_its_reason_and_a_network_is_free_when_its_last_container_is_gone()
    {
        await using var lab = await LabCluster.UpAsync(2, "--managers", "1");
        await DoAsync(lab, "host1", "network", "create", "-d", "overlay", "--attachable", "net");
        await DoAsync(lab, "host1", "network", "create", "-d", "overlay", "closed");
        await DoAsync(lab, "host1", "run", "-d", "--name", "first", "--network", "net", "--ip", "10.0.1.9", "busybox", "sleep", "1000000");
        foreach (var (network, why) in new[] { ("closed", "not manually attachable: create it with --attachable"),
            ("ingress", "published ports"), ("nowhere", "network nowhere not found") })
            Assert.Contains(
                why, await RefusedAsync(lab, "host2", "run", "--rm", "--network", network, "busybox", "true"), StringComparison.Ordinal);
        Assert.Equal("", await DoAsync(lab, "host2", "ps", "-aq"));
        Assert.Contains(
            "address 10.0.1.9 of network net is in use by container first on node host1",
            await RefusedAsync(lab, "host2", "run", "--rm", "--network", "net", "--ip", "10.0.1.9", "busybox", "true"),
            StringComparison.Ordinal);

        await DoAsync(lab, "host2", "run", "-d", "--name", "second", "busybox", "sleep", "1000000");
        await DoAsync(lab, "host2", "network", "connect", "--alias", "guest", "net", "second");
        await PingAsync(lab, "host1", "first", "guest");
        Assert.Contains("net is in use by container second on node host2", await RefusedAsync(lab, "host1", "network", "rm", "net"),
            StringComparison.Ordinal);
        await DoAsync(lab, "host2", "swarm", "leave");
        Assert.Equal(["bridge"], (await lab.GetAsync("host2", "/containers/second/json")).GetProperty("NetworkSettings")
            .GetProperty("Networks").EnumerateObject().Select(n => n.Name));
        await DoAsync(lab, "host1", "rm", "-f", "first");
        await Shell.EventuallyAsync("the network is free", () => lab.OrchAsync("host1", "network", "rm", "net"), r => r.ExitCode == 0);
    }

    private static async Task<string> DoAsync(LabCluster lab, string host, params string[] command) =>
        (await lab.OrchAsync(host, command)).Succeeded().Output;

    private static async Task<string> RefusedAsync(LabCluster lab, string host, params string[] command)
    {
        var ran = await lab.OrchAsync(host, command);
        Assert.NotEqual(0, ran.ExitCode);
        return ran.Error;
    }

    /// <summary>Each host hears of the others' containers a moment after they have started.</summary>
    private static Task PingAsync(LabCluster lab, string host, string container, string target) => Shell.EventuallyAsync(
        $"{target} answers {container}", () => lab.OrchAsync(host, "exec", container, "busybox", "ping", "-c1", "-W2", target),
        r => r.ExitCode == 0);

    private static async Task<string> AddressAsync(LabCluster lab, string host, string container) =>
        (await lab.GetAsync(host, $"/containers/{container}/json")).GetProperty("NetworkSettings").GetProperty("Networks")
            .GetProperty("net").GetProperty("IPAddress").GetString()!;

    /// <summary>Of the containers on a network; a task's by its id.</summary>
    private static IEnumerable<string> Names(string inspected)
    {
        using var json = JsonDocument.Parse(inspected);
        return [.. json.RootElement[0].GetProperty("Containers").EnumerateObject()
            .Select(c => c.Value.GetProperty("Name").GetString()! is var name && name.StartsWith("web.", StringComparison.Ordinal)
                ? c.Name[..12]
                : name)
            .OrderBy(n => n is not ("left" or "right")).ThenBy(n => n, StringComparer.Ordinal)];
    }
}
