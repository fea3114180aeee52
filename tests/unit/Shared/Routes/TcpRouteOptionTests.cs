using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Tests.Unit.Shared.Routes;

public sealed class TcpRouteOptionTests
{
    private const string Tcp = "host=mqtt.example protocol=tcp port=1883";

    [Theory]
    [InlineData(Tcp, "")]
    [InlineData(Tcp + " published=8883 allow=10.0.0.0/8 certificate=chain key=key tls=true", "")]
    [InlineData(Tcp + " challenge=dns", "")]
    [InlineData("host=*.mqtt.example protocol=tcp port=1883", "")]
    [InlineData("host=mqtt.example protocol=tcp", "port")]
    [InlineData("host=* protocol=tcp port=1883", "host")]
    [InlineData(Tcp + " published=70000 allow=office", "allow published")]
    [InlineData(Tcp + " tls=false", "tls")]
    [InlineData(Tcp + " tls=optional", "tls")]
    [InlineData(Tcp + " path=/a basic_auth=users rate_limit=5/s redirect=b.example", "basic_auth path rate_limit redirect")]
    [InlineData("host=shop.example published=8443", "published")]
    public void Every_key_that_cannot_work_is_named_at_once(string options, string keys)
    {
        var problems = new List<Problem>();
        RouteOptions.Parse(RoutedSpecs.Labelled(options.Split(' ')).Labels, problems);
        Assert.Equal(keys, string.Join(' ', problems.Select(problem => problem.Where).Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void One_host_can_have_HTTP_and_several_TCP_ports_and_a_mistyped_label_withholds_only_its_port()
    {
        var spec = RoutedSpecs.Labelled(["orch.routes=a.test", .. Labels("a", 8883), .. Labels("b", 5671), "orch.routes.b.alow=10.0.0.1"]);
        var found = RouteLabels.Effective(spec, null);
        Assert.Equal(["a.test", "a.test:8883 port=1 protocol=tcp published=8883", "a.test:5671 withheld"], RoutedSpecs.Lines(found));

        static IEnumerable<string> Labels(string name, int port) =>
            new[] { "host=a.test", "protocol=tcp", "port=1", $"published={port}" }.Select(option => $"orch.routes.{name}.{option}");
    }

    [Fact]
    public void Labels_can_still_call_a_route_published() => Assert.Equal(
        ["a.test"], RoutedSpecs.Lines(RouteLabels.Effective(RoutedSpecs.Labelled("orch.routes.published.host=a.test"), null)));
}
