using System.Net.NetworkInformation;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class EndpointOptionsTests
{
    [Theory]
    [InlineData(EndpointOptions.InterfaceName, "lan0", 0)]
    [InlineData(EndpointOptions.InterfaceName, "lo", 1)]
    [InlineData(EndpointOptions.InterfaceName, "eth%d", 1)]
    [InlineData(EndpointOptions.InterfaceName, "../x", 1)]
    [InlineData(EndpointOptions.Sysctls, "net.ipv4.conf.IFNAME.forwarding=1,net.ipv6.neigh.ifname.app_solicit=2", 0)]
    [InlineData(EndpointOptions.Sysctls, "net.ipv4.conf.eth0.forwarding=1,net.ipv4.conf.IFNAME.a/b=1,kernel.panic=1,x", 4)]
    [InlineData("other", "1", 1)]
    public void Only_names_and_settings_of_the_interface_itself_are_accepted(string option, string value, int count)
    {
        var problems = new List<Problem>();

        EndpointOptions.Read(new Dictionary<string, string>(StringComparer.Ordinal) { [option] = value }, allowsOthers: false, problems);

        Assert.Equal(count, problems.Count);
    }

    [Fact]
    public void Numbered_interfaces_begin_with_the_first_and_skip_chosen_names()
    {
        EndpointRequest plain = new() { NetworkId = "n" }, named = plain with { InterfaceName = "eth1" };
        var container = new SandboxRequest { Id = "c", Hostname = "c", Endpoints = [plain, plain, named] };
        EndpointInfo first = new() { NetworkId = "n", InterfaceName = "eth0", Mac = PhysicalAddress.None };

        Assert.Equal(0, InterfaceNumberPlan.Choose(container, plain, prefix: null, []));
        Assert.Equal(2, InterfaceNumberPlan.Choose(container, plain, prefix: null, [first]));
        Assert.Equal(InterfaceNumberPlan.FirstNamed, InterfaceNumberPlan.Choose(container, named, prefix: null, [first]));
        Assert.Throws<NetworkException>(
            () => InterfaceNumberPlan.Choose(container, plain with { InterfaceName = "eth0" }, prefix: null, [first]));
    }
}
