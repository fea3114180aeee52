using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;

namespace Orchestrator.Tests.Unit.Manager.State;

public sealed class NetworkTests
{
    private readonly Scene scene = new();

    private Refusal? Refused(Command command) => scene.Do(command with { Rules = ApplyRules.Newest }).Outcome.Refusal;

    private Network? Ingress => scene.State.Networks.Values.SingleOrDefault(n => n.Ingress);

    [Fact]
    public void The_ingress_network_can_be_replaced_while_no_service_publishes_ports()
    {
        var id = scene.Create(Scene.Publishing(Scene.Spec("web"), new PortConfig { TargetPort = 80 }));
        var first = Ingress!.Id;
        Assert.Equal(
            "ingress network ingress cannot be removed because service web depends on it",
            scene.Do(new RemoveNetwork(first) { At = scene.Now, Rules = ApplyRules.GetNumber(new(0, 10, 0)) }).Outcome.Refusal?.Message);
        Assert.Equal(
            "ingress network cannot be removed because service web depends on it",
            Refused(new RemoveNetwork(first) { At = scene.Now })?.Message);
        Assert.Null(Refused(new RemoveService(id) { At = scene.Now }));
        Assert.Null(Refused(new RemoveNetwork(first) { At = scene.Now }));
        Assert.Null(Ingress);

        scene.Create(Scene.Publishing(Scene.Spec("late"), new PortConfig { TargetPort = 80 }));
        scene.Settle();
        Assert.Contains("the cluster has no ingress network",
            scene.Tasks.Single(t => t.ServiceName == "late" || t.Status.State == TaskState.New).Status.Err, StringComparison.Ordinal);

        var spec = new NetworkCreateRequest
        {
            Name = "mesh", Ingress = true, Ipam = new() { Config = [new() { Subnet = "10.11.0.0/16", Gateway = "10.11.0.2" }] },
        };
        Assert.Null(Preflight.Check(scene.State, new CreateNetwork(new("n2"), spec) { At = scene.Now }));
        Assert.Null(Refused(new CreateNetwork(new("n2"), spec) { At = scene.Now }));
        Assert.Equal("mesh", Ingress?.Name);
        Assert.Equal(
            "Ingress network (mesh) is already present",
            Refused(new CreateNetwork(new("n3"), spec with { Name = "more", Ipam = null }) { At = scene.Now })?.Message);
        scene.Settle();
        Assert.StartsWith("10.11.0.",
            scene.Tasks.Single(t => t.Status.State == TaskState.Assigned).NetworksAttachments.Single().Addresses.Single(),
            StringComparison.Ordinal);
    }

    /// <summary>An entry without a rules number is applied as release 0.1.0 does.</summary>
    [Fact]
    public void By_the_older_rules_the_first_ingress_network_stays()
    {
        Assert.Contains(
            "can't be removed", scene.Do(new RemoveNetwork(Ingress!.Id) { At = scene.Now }).Outcome.Refusal?.Message,
            StringComparison.Ordinal);
        Assert.Null(scene.Do(new CreateNetwork(new("n2"), new() { Name = "mesh", Ingress = true }) { At = scene.Now }).Outcome.Refusal);
        Assert.False(scene.State.Networks[new("n2")].Ingress);
    }

    [Fact]
    public void Tasks_get_the_addresses_of_every_subnet_but_the_reserved_ones()
    {
        var spec = new NetworkCreateRequest
        {
            Name = "wide",
            Ipam = new()
            {
                Config =
                [
                    new()
                    {
                        Subnet = "10.20.0.0/29", AuxiliaryAddresses = new Dictionary<string, string>
                        {
                            ["router"] = "10.20.0.1", ["nas"] = "10.20.0.4",
                        },
                    },
                    new() { Subnet = "10.20.1.0/29" },
                ],
            },
        };
        Assert.Null(Refused(new CreateNetwork(new("n2"), spec) { At = scene.Now }));
        scene.Create(Scene.On(Scene.Spec("web", 5), "wide"));
        scene.Settle();
        Assert.Equal(["10.20.0.2", "10.20.1.1"], scene.State.Networks[new("n2")].Ipam.Config.Select(c => c.Gateway));
        var given = scene.Tasks.Select(t => t.NetworksAttachments.Single().Addresses.Single())
            .Concat(scene.State.Services.Values.Single().Endpoint.VirtualIps.Select(v => v.Addr));
        Assert.Equal(["10.20.0.3/29", "10.20.0.5/29", "10.20.0.6/29", "10.20.1.2/29", "10.20.1.3/29", "10.20.1.4/29"],
            given.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("", true, null)]
    [InlineData("false", false, null)]
    [InlineData("perhaps", false, "neither true nor false")]
    public void The_option_encrypted_needs_no_value(string value, bool isOn, string? problem)
    {
        var spec = new NetworkCreateRequest { Name = "sealed", Options = new Dictionary<string, string> { ["encrypted"] = value } };
        Assert.Equal(isOn, NetworkEncryption.IsOn(spec.Options));
        Assert.Contains(problem ?? "", Preflight.Check(scene.State, new CreateNetwork(new("n2"), spec) { At = scene.Now })?.Message ?? "",
            StringComparison.Ordinal);
    }
}
