using Orchestrator.Dashboard;

namespace Orchestrator.Tests.Unit.Dashboard;

public sealed class CsrfPlanTests
{
    private static readonly RequestOrigin Own = new("127.0.0.1:8080", IsSecure: false, Origin: null, Site: "same-origin", OpensPage: false);

    [Theory]
    [InlineData("127.0.0.1:8080")]
    [InlineData("localhost:9000")]
    [InlineData("[::1]:8080")]
    public void Loopback_names_are_answered_at_any_port(string host) => Assert.Null(CsrfPlan.Refusal(Own with { Host = host }));

    [Theory]
    [InlineData("evil.example")]
    [InlineData("127.0.0.1.evil.example:8080")]
    [InlineData("localhost.evil.example")]
    [InlineData("")]
    [InlineData("[")]
    public void A_foreign_name_that_leads_here_is_refused(string host) =>
        Assert.Contains("127.0.0.1", CsrfPlan.Refusal(Own with { Host = host }), StringComparison.Ordinal);

    [Fact]
    public void With_TLS_the_certificate_has_proved_the_name() =>
        Assert.Null(CsrfPlan.Refusal(Own with { Host = "dash.example", IsSecure = true, Origin = "https://dash.example" }));

    [Theory]
    [InlineData("http://evil.example")]
    [InlineData("http://127.0.0.1:3000")] // another port has the same cookies
    [InlineData("https://127.0.0.1:8080")]
    [InlineData("null")]
    public void A_page_of_another_origin_is_refused(string origin) =>
        Assert.Contains(origin, CsrfPlan.Refusal(Own with { Origin = origin }), StringComparison.Ordinal);

    [Theory]
    [InlineData("cross-site", false, false)]
    [InlineData("same-site", false, false)]
    [InlineData("none", false, true)]
    [InlineData("same-origin", false, true)]
    [InlineData("cross-site", true, true)] // somebody follows a link
    public void Only_a_link_may_lead_here_from_another_site(string site, bool opensPage, bool allowed) =>
        Assert.Equal(allowed, CsrfPlan.Refusal(Own with { Site = site, OpensPage = opensPage }) is null);
}
