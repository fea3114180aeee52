using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Manager.Users;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.State;

/// <summary>A port of orch's own has no second holder, whichever of the two comes first.</summary>
public sealed class OwnPortTests
{
    private const string Encrypted = "{'Name':'safe','Driver':'overlay','Options':{'encrypted':''}}";

    [Theory]
    [InlineData(51820)]
    [InlineData(51821)]
    public async Task WireGuard_and_a_service_exclude_each_other_on_both_of_its_ports(int port)
    {
        var (first, second) = (await CreateAsync(), await CreateAsync());

        Assert.Null(Encrypt(first));
        Assert.Contains($"port {port}/udp is in use by WireGuard", await PublishAsync(first, port, "udp"), StringComparison.Ordinal);
        Assert.Null(await PublishAsync(first, port, "tcp"));

        Assert.Null(await PublishAsync(second, port, "udp"));
        Assert.Contains("is needed for WireGuard, and is in use by service vpn", Encrypt(second), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_port_of_encrypted_networks_is_held_while_one_exists()
    {
        var (first, second) = (await CreateAsync(), await CreateAsync());

        await first.AdminAsync("POST", "/networks/create", Encrypted);
        Assert.Contains("in use by the tunnels of encrypted networks", await PublishAsync(first, 4790, "udp"), StringComparison.Ordinal);

        Assert.Null(await PublishAsync(second, 4790, "udp"));
        var refused = await second.SendAsync(null, "POST", "/networks/create", Encrypted);
        Assert.Contains("in use by service vpn", refused.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_service_publishes_the_port_of_the_tunnels() =>
        Assert.Contains("in use by the tunnels", await PublishAsync(await CreateAsync(), 4789, "udp"), StringComparison.Ordinal);

    [Fact]
    public async Task A_deployer_needs_a_grant_for_a_port_that_orch_may_need_later() => await (await CreateAsync()).RefusedAsync(
        "PUT", "/orch/stacks/shop", Stack(Service(service: Ports(4790, "udp"))), "port:4790");

    [Fact]
    public async Task Managers_on_adjacent_ports_do_not_conflict_with_each_others_ports_for_users()
    {
        var state = (await CreateAsync()).State;
        foreach (var address in (string[])["10.9.0.1:3000", "10.9.0.2:3001"])
        {
            var manager = new Node
            {
                Id = new(address), Spec = new() { Role = NodeRole.Manager }, ManagerStatus = new() { Addr = address },
            };
            state = state with { Nodes = state.Nodes.SetItem(manager.Id, manager) };
        }

        Assert.Equal([3000, 3001, 3002], OwnPorts.InUse(state).Select(own => own.Number).Where(port => port is >= 3000 and < 3010).Order());
    }

    private static string Ports(int port, string protocol) =>
        FormattableString.Invariant($"'EndpointSpec':{{'Ports':[{{'Protocol':'{protocol}','TargetPort':1,'PublishedPort':{port}}}]}}");

    /// <summary>Returns the refusal.</summary>
    private static async Task<string?> PublishAsync(UserScene scene, int port, string protocol)
    {
        var spec = $"{{'Name':'vpn','TaskTemplate':{{'ContainerSpec':{{'Image':'vpn:1'}}}},{Ports(port, protocol)}}}";
        var call = await scene.SendAsync(null, "POST", "/services/create", spec);
        return scene.State.ServiceIndex.Named("vpn") is null ? call.Text : null;
    }

    private static string? Encrypt(UserScene scene)
    {
        var spec = scene.State.Swarm!.Spec with { WireGuard = new WireGuardConfig { Enabled = true } };
        var refusal = scene.Propose(new UpdateSwarm(scene.State.Swarm.Version.Index, spec) { At = scene.Scene.Now }).Refusal;
        return refusal?.Problems.Single().Message;
    }
}
