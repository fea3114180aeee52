using Orchestrator.Manager.Api;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>Requests that programs written for Swarm make, and the results that they expect.</summary>
public sealed class SwarmHabitsTests : AppliedApiScene
{
    private static readonly ServiceSpec Published = Scene.Publishing(Scene.Spec("web"), new PortConfig { TargetPort = 80 });

    [Fact]
    public async Task The_ingress_network_stays_while_a_service_publishes_ports()
    {
        await CreateAsync(Published);

        Assert.Equal(
            "ingress network cannot be removed because service web depends on it", await RefusalAsync("DELETE", "/networks/ingress"));
    }

    [Fact]
    public async Task Without_an_ingress_network_only_a_service_with_a_network_of_its_own_publishes_ports()
    {
        await SucceedAsync("DELETE", "/networks/ingress");
        Scene.Network("lan");

        Assert.Contains(
            "no ingress network is present", await RefusalAsync("POST", "/services/create", Json(Published)), StringComparison.Ordinal);
        await CreateAsync(Scene.On(Published, "lan"));
    }

    [Theory]
    [InlineData("1.46", true)]
    [InlineData("1.47", false)]
    public async Task IPv4_can_be_switched_off_only_from_the_version_that_has_the_field(string version, bool hasIpv4)
    {
        await SucceedAsync(
            "POST", $"/v{version}/networks/create", """{"Name": "lan", "Driver": "overlay", "EnableIPv4": false, "EnableIPv6": true}""");

        Assert.Equal(hasIpv4, State.NetworkNamed("lan")!.EnableIpv4);
    }

    [Fact]
    public async Task The_event_of_an_update_names_its_former_state()
    {
        await CreateAsync(Scene.Spec("web"));
        var before = Stored("web") with { UpdateStatus = new() { State = UpdateState.Updating } };
        var after = before with { UpdateStatus = new() { State = UpdateState.Completed } };

        var shown = ClusterEvents.FromChange(new(State, ChangeKind.Updated, before, after))!.Actor.Attributes;

        Assert.Equal(("updating", "completed"), (shown["updatestate.old"], shown["updatestate.new"]));
    }
}
