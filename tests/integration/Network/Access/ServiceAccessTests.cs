using System.Net;
using System.Net.Sockets;
using Orchestrator.Shared.Protocol;
using static Orchestrator.Tests.Integration.Network.Access.AccessWorld;

namespace Orchestrator.Tests.Integration.Network.Access;

public sealed class ServiceAccessTests
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(0, true)]
    public async Task Only_the_named_service_and_the_host_connect_and_the_closed_service_gets_its_replies(int netfilter, bool isIpv6)
    {
        await using var world = await CreateAsync(netfilter);
        foreach (var port in (int[])[80, 81])
        {
            await world.AssertOpenAsync("api", Address("db", isIpv6), port);
            await world.AssertOpenAsync("db", Address("other", isIpv6), port);
            await world.AssertOpenAsync("other", Address("api", isIpv6), port);
            await world.AssertClosedAsync("other", Address("db", isIpv6), port);
        }

        Assert.StartsWith("server", await NamespaceClient.FetchAsync(world.Host.HostNs, Address("db", isIpv6), 80), StringComparison.Ordinal);
        NetworkWorld.In(world["db"], "busybox", "ping", "-c1", "-s4000", Address("other", isIpv6));
        Assert.Throws<InvalidOperationException>(() => NetworkWorld.In(world["other"], "busybox", "ping", "-c1", "-W1", Address("db", isIpv6)));
        Assert.InRange(await world.RefusedAsync("allow"), 3, 6);
        Assert.Equal(0, await world.RefusedAsync("forged"));
    }

    [Fact]
    public async Task A_broadcast_and_a_further_address_do_not_lead_past_the_rule()
    {
        await using var world = await CreateAsync();
        await world.ServeAsync(world["db"], 82);
        NetworkWorld.In(world["db"], "ip", "address", "add", "10.9.0.200/24", "dev", "eth0");
        using var inbox = await world.OpenAsync("db", IPAddress.Any, SocketType.Dgram);
        inbox.Bind(new IPEndPoint(IPAddress.Any, 83));

        foreach (var (sender, text) in new[] { ("other", "o"), ("api", "a") })
        {
            using var socket = await world.OpenAsync(sender, IPAddress.Any, SocketType.Dgram);
            socket.EnableBroadcast = true;
            socket.SendTo([(byte)text[0]], new IPEndPoint(IPAddress.Parse("10.9.0.255"), 83));
        }

        var first = new byte[1];
        await inbox.ReceiveAsync(first, TestContext.Current.CancellationToken);
        Assert.Equal((byte)'a', first[0]);
        await world.AssertClosedAsync("other", "10.9.0.200", 82);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_task_that_is_given_the_address_of_a_client_is_refused_and_takes_none_of_its_connections(bool isIpv6)
    {
        await using var world = await CreateAsync();
        NetworkWorld.In(world["other"], ["ip", "address", "add", Address("api", isIpv6), "dev", "eth0", .. isIpv6 ? ["nodad"] : Array.Empty<string>()]);

        await world.AssertClosedAsync("other", Address("db", isIpv6), 81, source: Address("api", isIpv6));

        await world.AssertOpenAsync("api", Address("db", isIpv6));
        Assert.True(await world.RefusedAsync("forged") > 0);
    }

    [Fact]
    public async Task A_removed_right_ends_both_ends_of_an_idle_connection_and_no_other()
    {
        await using var world = await CreateAsync();
        await world.AllowAsync("api", "other");
        var (kept, outgoing) = (await ConnectAsync("api", "db", 91), await ConnectAsync("db", "other", 92));
        var revoked = await ConnectAsync("other", "db", 90);

        await world.AllowAsync("api");

        foreach (var end in revoked)
            await Assert.ThrowsAsync<SocketException>(() => end.ReceiveAsync(new byte[1], TestContext.Current.CancellationToken).AsTask());
        foreach (var ends in new[] { kept, outgoing })
        {
            ends[0].Send([1]);
            Assert.Equal(1, await ends[1].ReceiveAsync(new byte[1], TestContext.Current.CancellationToken));
        }

        Array.ForEach([.. revoked, .. kept, .. outgoing], socket => socket.Dispose());

        async Task<Socket[]> ConnectAsync(string from, string to, int port)
        {
            using var listener = await world.OpenAsync(to, IPAddress.Any);
            listener.Bind(new IPEndPoint(IPAddress.Any, port));
            listener.Listen();
            var client = await world.OpenAsync(from, IPAddress.Any);
            await client.ConnectAsync(IPAddress.Parse(Address(to)), port, TestContext.Current.CancellationToken);
            return [client, await listener.AcceptAsync(TestContext.Current.CancellationToken)];
        }
    }

    [Fact]
    public async Task The_rules_come_back_after_a_flush_and_a_crash_and_a_host_without_rules_has_no_table()
    {
        await using var world = await CreateAsync();
        var listed = NetworkWorld.In(world.Host.HostNs, "nft", "list", "table", "bridge", $"orch-{world.Host.Id}-access");
        NetworkWorld.In(world.Host.HostNs, "nft", "flush", "ruleset");
        await File.WriteAllTextAsync(Path.Combine(world.Host.Root, "saved"), listed, TestContext.Current.CancellationToken);
        NetworkWorld.In(world.Host.HostNs, "nft", "--check", "--file", Path.Combine(world.Host.Root, "saved"));

        await world.Host.Networks.FollowHostAsync();
        await world.AssertClosedAsync("other", Address("db"));

        await world.Host.CrashAsync();
        NetworkWorld.In(world.Host.HostNs, "nft", "flush", "ruleset");
        await world.Host.Networks.RecoverAsync(new HashSet<string> { "db", "api", "other" }, default);
        await world.AssertClosedAsync("other", Address("db"));
        await world.AssertOpenAsync("api", Address("db"));

        await world.Host.Networks.ApplyAccessAsync(AccessTable.Empty, default);
        await world.AssertOpenAsync("other", Address("db"));
        Assert.DoesNotContain("access", world.ListTables(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task One_of_two_hosts_is_enough_to_refuse(bool isSendersHost)
    {
        await using var world = await TunnelWorld.CreateAsync();
        var table = new AccessTable
        {
            Services = [new(new("web"), "web") { Allow = ["web"], Clients = [new("web")] }],
            Members = [new($"{TunnelWorld.FarAddress}", new(TunnelWorld.NetworkId), new("web"))],
        };
        var host = isSendersHost ? world.Near : world.Far;

        await host.Networks.ApplyAccessAsync(table, default);

        Assert.Throws<InvalidOperationException>(
            () => NetworkWorld.In(world.NearContainer.NetnsPath, "busybox", "nc", "-w1", $"{TunnelWorld.FarAddress}", "80"));
        Assert.Equal("web 203.0.113.2", await NamespaceClient.FetchAsync(world.ClientNs, "203.0.113.1", 8080));
        await host.Networks.ApplyAccessAsync(
            table with { Members = [.. table.Members, table.Members[0] with { Address = $"{TunnelWorld.NearAddress}" }] }, default);
        await world.AssertConnectedAsync();
    }
}
