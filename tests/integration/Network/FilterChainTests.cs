using System.Net;
using System.Text.Json.Nodes;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Each filter chain on a hook costs every packet there, so a chain exists only while its rules can match.</summary>
public sealed class FilterChainTests
{
    private static readonly IPAddress Service = IPAddress.Parse("10.77.0.9");

    [Fact]
    public async Task A_host_has_the_chains_for_ports_only_while_it_needs_them()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        var a = await world.ContainerAsync("a", "web");
        var repairs = (await world.Networks.CountAsync()).Repairs;
        Assert.Equal("raw", FilterChains(world.HostNs));

        for (var version = 0UL; version < 6; version += 3)
        {
            await world.PublishAsync(version + 1, 8080, 80);
            Assert.Equal("asks input raw replies", FilterChains(world.HostNs));
            await world.PublishAsync(version + 2, 8080, 80, a);
            Assert.Equal("asks raw replies", FilterChains(world.HostNs));
            await world.Networks.ApplyServicesAsync(new() { Version = version + 3 }, default);
            Assert.Equal("raw", FilterChains(world.HostNs));
        }

        Assert.Equal(repairs, (await world.Networks.CountAsync()).Repairs);
    }

    [Fact]
    public async Task A_backend_whose_response_no_rule_would_see_does_not_count_as_silent()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        await world.PublishAsync(1, 8080, 80, await world.ContainerAsync("a", "web"));
        var table = $"ip orch-{world.Id}-answers";
        NetworkWorld.In(world.HostNs, "nft", $"add element {table} asked {{ 10.77.0.77 }}");
        string Handle() => NetworkWorld.In(world.HostNs, "nft", "--handle", $"list table {table}").Split('\n')[0];
        var handle = Handle();

        await world.Networks.ApplyServicesAsync(new() { Version = 2 }, default);
        Assert.DoesNotContain("10.77.0.77", NetworkWorld.In(world.HostNs, "nft", $"list set {table} asked"), StringComparison.Ordinal);
        Assert.Equal(handle, Handle()); // with the table, open connections would lose their timeouts
    }

    [Fact]
    public async Task A_container_has_a_filter_chain_only_while_an_address_has_several_backends()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("web", "10.77.0.0/24", "10.77.0.1");
        var client = await world.ContainerAsync("client", "web");
        var version = 0UL;
        foreach (var count in (int[])[1, 2, 3, 1, 2, 0])
        {
            var backends = Enumerable.Range(100, count).Select(last => IPAddress.Parse($"10.77.0.{last}"));
            await world.Networks.ApplyServicesAsync(
                new ServiceTable { Version = ++version, VirtualAddresses = [new("web", Service, [.. backends])] }, default);
            Assert.Equal(count > 1 ? "replies" : "", FilterChains(client.NetnsPath));
        }
    }

    /// <summary>The names of orch's IPv4 chains that a packet to or from the namespace itself passes.</summary>
    private static string FilterChains(string ns) => string.Join(' ',
        from entry in JsonNode.Parse(NetworkWorld.In(ns, "nft", "--json", "list", "chains", "ip"))!["nftables"]!.AsArray()
        let chain = entry!["chain"]
        where $"{chain?["table"]}".StartsWith("orch-", StringComparison.Ordinal)
        where $"{chain!["type"]}" == "filter" && $"{chain["hook"]}" != "forward"
        orderby $"{chain!["name"]}"
        select $"{chain!["name"]}");
}
