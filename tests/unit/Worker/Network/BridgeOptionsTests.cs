using System.Net;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class BridgeOptionsTests
{
    [Fact]
    public void The_options_of_public_compose_files_set_what_they_say()
    {
        var (settings, problems) = Read(
            ("com.docker.network.bridge.name", "br-shop"), ("com.docker.network.bridge.enable_icc", "false"),
            ("com.docker.network.bridge.enable_ip_masquerade", "0"),
            ("com.docker.network.bridge.host_binding_ipv4", "127.0.0.1"), ("com.docker.network.container_iface_prefix", "lan"),
            ("com.docker.network.driver.mtu", "1400"),
            ("com.docker.network.bridge.default_bridge", "false"), ("com.docker.network.bridge.gateway_mode_ipv4", "nat"));
        Assert.Empty(problems);
        Assert.Equal(
            new BridgeSettings
            {
                Name = "br-shop", Isolated = true, KeepsSources = true, HostAddress = IPAddress.Loopback, InterfacePrefix = "lan",
            },
            settings);
    }

    [Fact]
    public void Defaults_that_are_spelled_out_change_nothing()
    {
        var (settings, problems) = Read(
            ("com.docker.network.bridge.name", ""), ("com.docker.network.bridge.enable_icc", "true"),
            ("com.docker.network.bridge.enable_ip_masquerade", "true"),
            ("com.docker.network.bridge.host_binding_ipv4", "0.0.0.0"));
        Assert.Empty(problems);
        Assert.Equal(new BridgeSettings(), settings);
    }

    [Theory]
    [InlineData("com.docker.network.bridge.name", "a-name-that-is-too-long", "is not a name for an interface")]
    [InlineData("com.docker.network.bridge.name", "a/b", "is not a name for an interface")]
    [InlineData("com.docker.network.bridge.enable_icc", "no", "'no' is neither true nor false")]
    [InlineData("com.docker.network.bridge.host_binding_ipv4", "localhost", "is not an IP address")]
    [InlineData("com.docker.network.host_ipv6", "10.0.0.1", "is not an IPv6 address")]
    [InlineData("com.docker.network.bridge.trusted_host_interfaces", "eth0::eth1", "is not a list of interfaces")]
    [InlineData("com.docker.network.bridge.default_bridge", "true", "leave the option out")]
    [InlineData("com.docker.network.bridge.gateway_mode_ipv4", "open", "is not supported")]
    [InlineData("com.docker.network.container_iface_prefix", "eth1", "the last is not a digit")]
    [InlineData("com.docker.network.driver.mtu", "12", "is not an MTU")]
    [InlineData("parent", "eth0", "supported are com.docker.network.bridge.name, ")]
    public void What_cannot_work_is_refused_by_name_with_the_reason(string option, string value, string reason)
    {
        var problem = Assert.Single(Read((option, value)).Problems);
        Assert.Equal("Options." + option, problem.Where);
        Assert.Contains(reason, problem.Message, StringComparison.Ordinal);
    }

    private static (BridgeSettings Settings, List<Problem> Problems) Read(params (string Option, string Value)[] options)
    {
        var problems = new List<Problem>();
        return (BridgeOptions.Read(options.ToDictionary(o => o.Option, o => o.Value), problems), problems);
    }
}
