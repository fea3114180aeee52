using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Simulation.Acme.AcmeLab;

namespace Orchestrator.Tests.Simulation.Acme;

/// <summary>Names that the authority cannot reach, and names below a wildcard.</summary>
public sealed class DnsChallengeTests
{
    private const string Wiki = "wiki.shop.example";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public void A_name_behind_a_closed_port_is_proved_and_renewed_by_DNS()
    {
        var lab = Intranet(new HttpRoute { Host = Wiki, Challenge = ChallengeChoice.Dns });
        lab.UntilIssued(Minute, Wiki);
        lab.UntilIssued(70 * Day, Wiki);
        Assert.Equal((null, 0), (lab.Overview(Wiki).Problem, lab.Zone.Count));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_wildcard_covers_its_names_whether_it_has_a_route_or_a_name_asks_for_it(bool hasRoute)
    {
        var lab = Intranet(
            new HttpRoute { Host = Wiki },
            hasRoute ? new() { Host = Wildcard } : new() { Host = "a.shop.example", Challenge = ChallengeChoice.Wildcard });
        lab.UntilIssued(Minute, Wildcard);
        lab.UntilIssued(70 * Day, Wildcard);

        Assert.All(lab.Authority.Orders, order => Assert.Equal(Wildcard, order.Host));
        Assert.Equal([Wildcard], lab.Proxy.Chains.Keys);
        Assert.Equal(
            (lab.State.SiteCertificates[Wildcard].Issued!.NotAfter, null), (lab.Overview(Wiki).NotAfter, lab.Overview(Wiki).Problem));
        lab.RemoveAll();
        Assert.Empty(lab.Proxy.Chains);
    }

    [Fact]
    public void A_name_keeps_its_own_certificate_while_its_wildcard_fails_and_then_gives_it_up()
    {
        var lab = With(Wiki);
        lab.UntilIssued(Minute, Wiki);
        lab.HookFailure = "the zone is locked";
        lab.Deploy(Wildcard);

        lab.UntilIssued(70 * Day, Wiki);
        Assert.Equal([Wiki], lab.Proxy.Chains.Keys);
        lab.HookFailure = null;
        lab.UntilIssued(2 * Day, Wildcard);

        Assert.Equal([Wildcard], lab.Proxy.Chains.Keys);
    }

    private static AcmeLab Intranet(params HttpRoute[] routes)
    {
        var lab = new AcmeLab { IsReachable = false };
        lab.Configure(lab.Config);
        lab.Deploy(routes);
        return lab;
    }
}
