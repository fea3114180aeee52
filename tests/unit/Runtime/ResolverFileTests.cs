using System.Net;
using Orchestrator.Runtime.Network;

namespace Orchestrator.Tests.Unit.Runtime;

public sealed class ResolverFileTests
{
    private const string Text = "# x\ndomain old.example\nsearch a b\nnameserver 192.0.2.53\nnameserver\t::1 \nnameserver nonsense\noptions edns0\noptions ndots:5 trust-ad\n";

    private static readonly ResolverFile Host = ResolverFile.Parse(Text);

    [Fact]
    public void A_file_is_read_as_resolvers_do()
    {
        Assert.Equal(["192.0.2.53", "::1"], Host.Servers.Select(server => server.ToString()));
        Assert.Equal(["a", "b"], Host.Search);
        Assert.Equal(["edns0", "ndots:5", "trust-ad"], Host.Options);
    }

    [Fact]
    public void What_a_container_asks_for_replaces_the_host_s()
    {
        Assert.Equal(
            "nameserver 9.9.9.9\nsearch x.example\noptions edns0 ndots:5 trust-ad\n",
            Host.With([IPAddress.Parse("9.9.9.9")], ["x.example"], []).ToString());
        Assert.Equal("nameserver 192.0.2.53\nnameserver ::1\noptions rotate\n", Host.With([], ["."], ["rotate"]).ToString());
    }

    [Fact]
    public void A_number_of_dots_that_cannot_be_read_is_replaced() =>
        Assert.Equal(
            "nameserver 127.0.0.11\noptions ndots:0\n",
            ResolverFile.Parse("options ndots:many").WithResolver(new([127, 0, 0, 11])).ToString());
}
