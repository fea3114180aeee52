using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;
using Orchestrator.Worker.Engine.Api;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Engine.Api;

public sealed class MacvlanRequestTests
{
    private static readonly NetworkCreateRequest Lan = new()
    {
        Name = "lan", Driver = "macvlan", Options = Options(("parent", "eth0.10")),
        Ipam = new() { Config = [new() { Subnet = "192.168.1.0/24" }] },
    };

    [Fact]
    public void A_network_without_a_parent_is_internal()
    {
        Assert.False(HostNetworkRequest.Plan("id", Lan, []).Internal);
        Assert.True(HostNetworkRequest.Plan("id", Lan with { Options = Options() }, []).Internal);
    }

    [Fact]
    public void Every_wrong_option_is_named()
    {
        var problems = new List<Problem>();

        HostNetworkRequest.Plan("id", Lan with { Options = Options(("parent", "lo"), ("macvlan_mode", "l2"), ("x", "1")) }, problems);

        Assert.Equal(["Options.parent", "Options.macvlan_mode", "Options.x"], problems.Select(problem => problem.Where));
    }

    [Fact]
    public void A_network_of_the_cluster_takes_this_nodes_configuration_or_says_that_it_is_missing()
    {
        var (template, problems) = (Lan with { Name = "settings", Driver = "bridge", ConfigOnly = true }, new List<Problem>());
        var network = new Orchestrator.Shared.Model.Network
        {
            Id = new("n"), Name = "lan", Driver = "macvlan", ConfigFrom = new() { Network = "settings" },
        };

        HostNetworkRequest.Plan("id", template, problems);

        Assert.Empty(problems);
        Assert.Equal(new MacvlanSettings("eth0.10", "bridge"), ConfigFromPlan.ForCluster(network, template).Macvlan);
        Assert.Throws<NetworkException>(() => ConfigFromPlan.ForCluster(network, template: null));
        Assert.Throws<NetworkException>(() => ConfigFromPlan.ForCluster(network with { Driver = "bridge" }, template));
    }

    [Fact]
    public void A_network_of_the_cluster_has_either_its_own_parent_and_subnet_or_a_configuration()
    {
        var (bare, from) = (new NetworkCreateRequest { Name = "lan", Driver = "macvlan" }, new NetworkReference { Network = "settings" });

        Assert.Empty(NetworkValidation.Check(Lan));
        Assert.Empty(NetworkValidation.Check(bare with { ConfigFrom = from }));
        Assert.Equal(["Options", "IPAM.Config"], NetworkValidation.Check(bare).Select(problem => problem.Where));
        Assert.Equal(["IPAM", "Options"], NetworkValidation.Check(Lan with { ConfigFrom = from }).Select(problem => problem.Where));
        Assert.Equal("ConfigFrom", Assert.Single(NetworkValidation.Check(bare with { Driver = "overlay", ConfigFrom = from })).Where);
    }

    private static Dictionary<string, string> Options(params (string Name, string Value)[] options) =>
        options.ToDictionary(option => option.Name, option => option.Value, StringComparer.Ordinal);
}
