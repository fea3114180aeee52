using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>Links between containers on a network that separates them.</summary>
public sealed class LinkedPortTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_link_opens_only_the_exposed_ports_and_only_to_its_owner(int bridgeCallsNetfilter)
    {
        await using var world = await NetworkWorld.CreateAsync(bridgeCallsNetfilter);
        var (db, web) = await StartAsync(world);
        var other = await world.ContainerAsync("other", "closed");
        await using var exposed = await NamespaceServer.StartAsync(db.NetnsPath, 80, "db");
        await using var hidden = await NamespaceServer.StartAsync(db.NetnsPath, 81, "db");
        await using var back = await NamespaceServer.StartAsync(web.NetnsPath, 80, "web");

        Assert.Equal($"db {AddressOf(web)}", await NamespaceClient.FetchAsync(web.NetnsPath, AddressOf(db), 80));
        AssertClosed(web, db, 81);
        AssertClosed(db, web, 80);
        AssertClosed(other, db, 80);
        NetworkWorld.In(other.NetnsPath, "ip", "route", "add", AddressOf(db), "via", "10.77.0.1");
        AssertClosed(other, db, 80);

        await world.Networks.SetLinksAsync("web", [], default);
        AssertClosed(web, db, 80);
        Assert.Empty(NetworkWorld.In(db.NetnsPath, "ip", "neigh", "show", "nud", "permanent").Trim());
    }

    [Fact]
    public async Task A_link_follows_its_target_to_a_new_address_and_outlasts_a_crash_and_lost_rules()
    {
        await using var world = await NetworkWorld.CreateAsync();
        var (_, web) = await StartAsync(world);
        await world.CrashAsync();
        await world.Networks.RecoverAsync(new HashSet<string> { "db", "web" }, default);
        await world.Networks.DetachAsync("db", default);
        var db = await world.ContainerAsync("db", "closed");
        await using var server = await NamespaceServer.StartAsync(db.NetnsPath, 80, "db");
        Assert.StartsWith("db ", await NamespaceClient.FetchAsync(web.NetnsPath, AddressOf(db), 80));

        NetworkWorld.In(world.HostNs, "nft", "flush", "ruleset");
        NetworkWorld.In(web.NetnsPath, "ip", "link", "del", "eth0");
        await world.Networks.FollowHostAsync();
        Assert.StartsWith("db ", await NamespaceClient.FetchAsync(web.NetnsPath, AddressOf(db), 80));
    }

    /// <summary>Starts two containers, of which <c>web</c> has a link to port 80 of <c>db</c>.</summary>
    internal static async Task<(Sandbox Db, Sandbox Web)> StartAsync(NetworkWorld world)
    {
        await world.Networks.EnsureNetworkAsync(
            new()
            {
                Id = "closed", Name = "closed", Bridge = new() { Isolated = true },
                Subnets = [new(IPNetwork.Parse("10.77.0.0/24"), IPAddress.Parse("10.77.0.1"))],
            },
            default);
        var web = new SandboxRequest
        {
            Id = "web", Hostname = "web", Endpoints = [new() { NetworkId = "closed" }],
            LinkTargets = [new("db", "closed", [new(PortProtocol.Tcp, 80)])],
        };
        return (await world.ContainerAsync("db", "closed"), await world.Networks.AttachAsync(web, default));
    }

    private static string AddressOf(Sandbox container) => $"{container.Endpoints[0].Address}";

    private static void AssertClosed(Sandbox client, Sandbox server, int port) =>
        Assert.Empty(NetworkWorld.In(client.NetnsPath, "sh", "-c", $"busybox nc -w 1 {AddressOf(server)} {port} </dev/null || true"));
}
