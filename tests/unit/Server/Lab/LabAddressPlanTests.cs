using Orchestrator.Cli.Commands;
using Orchestrator.Server.Lab;

namespace Orchestrator.Tests.Unit.Server.Lab;

public sealed class LabAddressPlanTests
{
    private static readonly LabState Lab = LabUpPlan.Make(new("/var/lib/orch-lab", "lab"), new(3), "boot");

    [Fact]
    public void Hosts_swap_their_addresses_and_keep_their_mac_addresses()
    {
        var ports = LabTopologyPlan.Ports(LabAddressPlan.Make(Lab, ["host1=192.168.200.12", "host2=192.168.200.11"]));
        Assert.Equal(["192.168.200.12", "192.168.200.11", "192.168.200.13"], ports.Select(port => $"{port.Addresses[0].Address}"));
        Assert.Equal(LabTopologyPlan.Ports(Lab).Select(port => port.MacSource), ports.Select(port => port.MacSource));
    }

    [Fact]
    public void All_problems_are_named_at_once()
    {
        string[] changes =
            ["host1", "host4=192.168.200.9", "host1=10.0.0.1", "host1=192.168.200.1", "host1=192.168.200.255", "host2=192.168.200.13"];
        var lines = Assert.Throws<CommandException>(() => LabAddressPlan.Make(Lab, changes)).Message.Split('\n');
        Assert.Equal(changes.Length, lines.Length);
        Assert.Equal("host2 and host3 cannot both have 192.168.200.13", lines[^1]);
    }
}
