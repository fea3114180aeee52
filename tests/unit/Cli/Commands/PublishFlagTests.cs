using Orchestrator.Cli.Commands.Services;

namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class PublishFlagTests
{
    [Theory]
    [InlineData("::/0", "[::]:25435:5432")]
    [InlineData("0.0.0.0/0", "published=5432,target=5432,host_ip=0.0.0.0")]
    [InlineData("", "0.0.0.0:5432:5432", "[::]:5432:5432")]
    public void A_wildcard_address_admits_the_clients_of_its_family(string allow, params string[] flags)
    {
        var port = Assert.Single(PublishFlag.JoinFamilies(flags.SelectMany(PublishFlag.Parse)));

        Assert.Equal((null, allow), (port.HostIp, string.Join(' ', port.Allow)));
    }
}
