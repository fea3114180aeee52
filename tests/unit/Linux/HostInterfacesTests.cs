using System.Net.NetworkInformation;
using Orchestrator.Linux;

namespace Orchestrator.Tests.Unit.Linux;

public sealed class HostInterfacesTests
{
    [Fact]
    public void A_list_that_a_changing_link_has_broken_is_read_again()
    {
        var failures = 2;
        var links = HostInterfaces.List(() => failures-- > 0 ? throw new ArgumentException("invalid address") : HostInterfaces.List());
        Assert.Contains(links, link => link.NetworkInterfaceType == NetworkInterfaceType.Loopback);
    }

    [Fact]
    public void A_lasting_failure_reaches_the_caller() =>
        Assert.Throws<ArgumentException>(() => HostInterfaces.List(() => throw new ArgumentException("invalid address")));
}
