using System.Net;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Plan;

public sealed class HostsFileTests
{
    [Theory]
    [InlineData("web", null, "10.0.0.2\tweb")]
    [InlineData("web", "example.org", "10.0.0.2\tweb.example.org web")]
    [InlineData("web.example.org", null, "10.0.0.2\tweb.example.org web")]
    public void A_name_of_several_labels_is_followed_by_its_first(string hostname, string? domainname, string line) =>
        Assert.Equal(line, HostsFile.Build(hostname, domainname, [IPAddress.Parse("10.0.0.2")], [], []).TrimEnd('\n').Split('\n')[^1]);

    [Fact]
    public void On_the_host_s_network_the_file_is_the_host_s_with_the_added_lines()
    {
        const string host = "127.0.0.1 localhost\n10.0.0.9 db";
        Assert.Equal(host, HostsFile.BuildForHostNetwork(host, []));
        Assert.Equal(
            host + "\n10.0.0.7\tcache\n127.0.0.1\tme\n", HostsFile.BuildForHostNetwork(host, ["cache:10.0.0.7", "me=host-gateway"]));
    }
}
