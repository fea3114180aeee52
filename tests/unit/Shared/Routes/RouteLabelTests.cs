using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Tests.Unit.Shared.Routes;

/// <summary>Routes in a service's labels and in its spec, as the manager checks them.</summary>
public sealed class RouteLabelTests
{
    [Fact]
    public void Options_apply_to_every_listed_route_and_a_name_begins_a_further_route() => Assert.Equal(
        ["a.test port=81", "b.test/api port=81 tls=false", "admin.test allow=10.0.0.0/8 allow=::1"],
        RoutedSpecs.Lines(RouteLabels.Effective(
            RoutedSpecs.Labelled(
                "orch.routes=A.test, http://b.test/api/", "orch.routes.port=81", "orch.routes.admin.host=admin.test",
                "orch.routes.admin.allow=10.0.0.0/8, ::1"),
            null)));

    [Fact]
    public void A_route_with_a_mistyped_label_keeps_its_claim_and_is_not_served() => Assert.Equal(
        ["a.test withheld"],
        RoutedSpecs.Lines(RouteLabels.Effective(RoutedSpecs.Labelled("orch.routes=a.test", "orch.routes.alow=10.0.0.1"), null)));

    [Theory]
    [InlineData("label 'orch.routes.alow': a route has no option 'alow': did you mean 'allow'?", "orch.routes=a.test", "orch.routes.alow=x")]
    [InlineData("label 'orch.routes.allow': 'allow' is empty", "orch.routes=a.test", "orch.routes.allow=")]
    [InlineData("label 'orch.routes.path': 'path' is already set by the label orch.routes", "orch.routes=a.test/x", "orch.routes.path=/y")]
    [InlineData("label 'orch.routes': route a.test is listed twice", "orch.routes=a.test A.test.")]
    [InlineData(@"label 'orch.routes': 'a\u001b[2J' is not a host name", "orch.routes=a\e[2J")]
    [InlineData("the labels orch.routes.x.* need a host, as in orch.routes.x.host=shop.example", "orch.routes.x.port=80")]
    [InlineData("the labels orch.routes.* need a host", "orch.routes=")]
    [InlineData("a canary's weight and share of errors count the requests to the service's routes", "orch.canary.weight=10%")]
    [InlineData("label 'orch.canary.weight' must be a whole percentage", "orch.routes=a.test", "orch.canary.weight=101")]
    [InlineData("label 'orch.canary.max_errors' must be a percentage", "orch.routes=a.test", "orch.canary.max_errors=0.05")]
    public void A_wrong_label_is_refused_with_its_name(string message, params string[] labels) => Assert.StartsWith(
        message, Assert.Single(ServiceSpecValidation.Check(RoutedSpecs.Labelled(labels))).Message, StringComparison.Ordinal);

    [Fact]
    public void Labels_set_a_canary_s_weight_and_share_of_errors() => Assert.Equal(
        new() { Replicas = 1, Weight = 10, MaxErrorShare = 0.025 },
        CanaryOptions.Effective(RoutedSpecs.Labelled("orch.canary.weight=10", "orch.canary.max_errors=2.5%")));

    [Theory]
    [InlineData("""[{"Host":"A.test"}]""", "Orch.Routes.0.Host")]
    [InlineData("""[null]""", "Orch.Routes.0.Host")]
    [InlineData("""[{"Host":"a.test"},{"Host":"a.test","Match":"prefix"}]""", "Orch.Routes.1")]
    [InlineData("""[{"Host":"a.test","Path":"/a/../b"}]""", "Orch.Routes.0.Path")]
    [InlineData("""[{"Host":"a.test","StripPrefixes":[null]}]""", "Orch.Routes.0.StripPrefixes")]
    [InlineData("""[{"Host":"a.test","RequestHeaders":{"X-A":"1\r\nX-B: 2"}}]""", "Orch.Routes.0.RequestHeaders")]
    [InlineData("""[{"Host":"a.test","BasicAuth":{}}]""", "Orch.Routes.0.BasicAuth")]
    [InlineData("""[{"Host":"a.test","BasicAuth":{"Users":["ann:plain"]}}]""", "Orch.Routes.0.BasicAuth")]
    [InlineData("""[{"Host":"a.test","RateLimit":{"Requests":1}}]""", "Orch.Routes.0.RateLimit")]
    [InlineData("""[{"Host":"a.test","StickyCookie":"a;b"}]""", "Orch.Routes.0.StickyCookie")]
    [InlineData("""[{"Host":"a.test","Redirect":"javascript:alert(1)"}]""", "Orch.Routes.0.Redirect")]
    [InlineData("""[{"Host":"a.test","Path":"/a","Redirect":"//b.test"}]""", "Orch.Routes.0.Redirect")]
    [InlineData("""[{"Host":"a.test","Path":"/a","Redirect":"/a/b?c"}]""", "Orch.Routes.0.Redirect")]
    public void A_wrong_route_in_a_spec_is_refused_with_its_member(string routes, string where)
    {
        var own = ModelJson.Read<ServiceSpec>(System.Text.Encoding.UTF8.GetBytes($$$"""{"Orch":{"Routes":{{{routes}}}}}""")).Orch;
        Assert.Equal(where, Assert.Single(ServiceSpecValidation.Check(RoutedSpecs.Labelled() with { Orch = own })).Where);
    }

    [Theory]
    [InlineData(RouteValidation.MaxRoutes, 0)]
    [InlineData(RouteValidation.MaxRoutes + 1, 1)]
    public void A_service_has_a_limited_number_of_routes_in_either_form(int count, int problems)
    {
        var hosts = Enumerable.Range(0, count).Select(i => $"h{i}.test").ToList();
        var own = RoutedSpecs.Labelled() with { Orch = new() { Routes = [.. hosts.Select(host => new HttpRoute { Host = host })] } };
        Assert.Equal(problems, ServiceSpecValidation.Check(own).Count);
        Assert.Equal(problems, ServiceSpecValidation.Check(RoutedSpecs.Labelled($"orch.routes={string.Join(',', hosts)}")).Count);
    }

    [Theory]
    [InlineData("""{"Proxy":{"HttpPort":443}}""", "Proxy.HttpsPort")]
    [InlineData("""{"Proxy":{"HttpPort":0}}""", "Proxy.HttpPort")]
    [InlineData("""{"Proxy":{"NodeLabel":"edge==1"}}""", "Proxy.NodeLabel")]
    [InlineData("""{"Proxy":{"TrustedProxies":["lb.test"]}}""", "Proxy.TrustedProxies")]
    [InlineData("""{"Acme":{"Directory":"http://ca.test/dir"}}""", "Acme.Directory")]
    [InlineData("""{"Acme":{"Email":"a@b.test"}}""", "Acme.Directory")]
    [InlineData("""{"Acme":{"Directory":"https://ca.test/dir","Email":"a@b.test,c@d.test"}}""", "Acme.Email")]
    [InlineData("""{"Acme":{"Directory":"https://ca.test/dir","TrustedRoots":"not PEM"}}""", "Acme.TrustedRoots")]
    [InlineData("""{"Acme":{"Directory":"https://ca.test/dir","DnsHook":"../sh"}}""", "Acme.DnsHook")]
    public void A_wrong_setting_of_the_cluster_is_refused_with_its_member(string json, string where) => Assert.EndsWith(
        where, Assert.Single(SwarmValidation.CheckSpec(ModelJson.Read<SwarmSpec>(System.Text.Encoding.UTF8.GetBytes(json)))).Where,
        StringComparison.Ordinal);
}
