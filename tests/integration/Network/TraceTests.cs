using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Tracing;

namespace Orchestrator.Tests.Integration.Network;

/// <summary>The observations of one host. <c>tests/acceptance/Trace</c> traces across hosts.</summary>
public sealed class TraceTests
{
    [Fact]
    public async Task A_probe_looks_up_a_name_connects_and_finds_the_listening_socket()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("net", "10.77.0.0/24", "10.77.0.1");
        var (client, web) = (await world.ContainerAsync("client", "net"), await world.ContainerAsync("web", "net"));
        await using var server = await NamespaceServer.StartAsync(web.NetnsPath, 80, "web");
        ProbeFlow open = new($"{web.Endpoints[0].Address}", 80, "tcp"), closed = open with { Port = 81 };

        var result = await ProbeAsync(world, client, new() { Name = "web", Outgoing = [open, closed], Incoming = [closed] });

        Assert.Equal([open.Address], result.Lookup!.Addresses);
        Assert.Equal([AttemptOutcome.Connected, AttemptOutcome.Refused], result.Outgoing.Select(sent => sent.Attempt.Outcome));
        Assert.Equal(result.Outgoing[0].Route!.Mtu, result.Outgoing[0].MaxPacket);
        Assert.Empty(result.Outgoing[0].Faults);
        Assert.Equal(80, Assert.Single(result.Incoming[0].Sockets).Port);
    }

    [Fact]
    public async Task A_connection_that_loses_all_but_its_handshake_is_stalled()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("net", "10.77.0.0/24", "10.77.0.1");
        var web = await world.ContainerAsync("web", "net");
        await using var server = await NamespaceServer.StartAsync(web.NetnsPath, 80, "web");
        NetworkWorld.In(web.NetnsPath, "nft",
            "add table ip own; add chain ip own in { type filter hook input priority 0; }; add rule ip own in tcp flags & syn == 0 drop");

        var result = await ProbeAsync(world, sender: null, new() { Outgoing = [new($"{web.Endpoints[0].Address}", 80, "tcp")] });

        Assert.Equal(AttemptOutcome.Stalled, result.Outgoing[0].Attempt.Outcome);
    }

    [Fact]
    public async Task The_fix_for_a_rule_inside_a_container_removes_the_fault()
    {
        await using var world = await NetworkWorld.CreateAsync();
        await world.NetworkAsync("net", "10.77.0.0/24", "10.77.0.1");
        var web = await world.ContainerAsync("web", "net");
        NetworkWorld.In(web.NetnsPath, "nft",
            "add table inet own; add chain inet own in { type filter hook input priority 0; }; add rule inet own in tcp dport 80 drop");
        var probe = new NetworkProbe { Incoming = [new($"{web.Endpoints[0].Address}", 80, "tcp") { Source = "10.77.0.1" }] };

        var fault = Assert.Single((await ProbeAsync(world, sender: null, probe)).Incoming[0].Faults);
        NetworkWorld.Run("sh", "-c", fault.Fix);

        Assert.Equal(TraceHopKind.Firewall, fault.Kind);
        Assert.Empty((await ProbeAsync(world, sender: null, probe)).Incoming[0].Faults);
    }

    [Fact]
    public async Task A_probe_finds_the_ports_that_a_link_opens()
    {
        await using var world = await NetworkWorld.CreateAsync();
        var (db, web) = await LinkedPortTests.StartAsync(world);
        var exposed = new ProbeFlow($"{db.Endpoints[0].Address}", 80, "tcp") { Source = $"{web.Endpoints[0].Address}" };

        var result = await ProbeAsync(world, sender: null, new() { Incoming = [exposed, exposed with { Port = 81 }] });

        Assert.Equal([true, false], result.Incoming.Select(received => received.IsLinked));
    }

    private static Task<NetworkProbeResult> ProbeAsync(NetworkWorld world, Sandbox? sender, NetworkProbe probe) =>
        world.Networks.Prober.RunAsync(
            probe, new ProbeOrigin(Path.GetFileName(sender?.NetnsPath), Hosts: "", "nameserver 127.0.0.11"),
            TestContext.Current.CancellationToken);
}
