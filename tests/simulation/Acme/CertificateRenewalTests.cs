using System.Security.Cryptography;
using System.Text;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Metrics;
using Orchestrator.Shared.Model;
using static Orchestrator.Tests.Simulation.Acme.AcmeLab;

namespace Orchestrator.Tests.Simulation.Acme;

/// <summary>The time of renewals, and the warnings before a certificate ends.</summary>
public sealed class CertificateRenewalTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Theory]
    [InlineData(90, 57.9, 60.1)]
    [InlineData(6, 2.8, 3.1)]
    public void Without_renewal_information_a_share_of_the_lifetime_decides(int days, double earliest, double latest)
    {
        var lab = With(Shop);
        lab.Authority.Lifetime = days * Day;
        lab.UntilIssued(Minute);
        var (began, key) = (lab.Now, lab.State.SiteCertificates[Shop].Issued!.Key);
        lab.UntilIssued(days * Day);

        Assert.InRange((lab.Now - began).TotalDays, earliest, latest);
        Assert.Null(lab.Authority.Orders[1].Replaces);
        Assert.NotEqual(key, lab.State.SiteCertificates[Shop].Issued!.Key);
        Assert.Equal(["issue", "renew"], lab.Actions);
    }

    [Fact]
    public void A_renewal_falls_into_the_suggested_window_and_names_the_certificate_that_it_replaces()
    {
        var lab = WithWindow(order => (order.PlacedAt + (20 * Day), order.PlacedAt + (22 * Day)));
        var index = lab.State.Index;
        lab.RunFor(19 * Day);
        Assert.Equal(index, lab.State.Index); // an unchanged window writes nothing
        Assert.InRange(lab.Authority.TimesOf("renewal").Count(), 38, 39);

        lab.UntilIssued(4 * Day);
        var (first, second) = (lab.Authority.Orders[0], lab.Authority.Orders[1]);
        Assert.InRange((second.PlacedAt - first.PlacedAt).TotalDays, 20, 22.001);
        Assert.Equal(first.RenewalId, second.Replaces);
    }

    [Fact]
    public void A_window_that_moves_into_the_past_renews_at_the_next_check_but_not_again_and_again()
    {
        var lab = WithWindow(order => (order.PlacedAt + (60 * Day), order.PlacedAt + (62 * Day)));
        lab.RunFor(3 * Day);
        lab.Authority.Window = order => (order.PlacedAt - (2 * Day), order.PlacedAt - Day);
        lab.UntilIssued(Day / 2);
        lab.RunFor(7 * Day);

        // Let's Encrypt's bucket holds 5 certificates of a name, and gains one every 34 hours.
        Assert.InRange(lab.Authority.Orders.Count - 1, 4, 5 + (7 * 24 / 34));
    }

    [Theory]
    [InlineData(100, 101, 71.9, 72.1)]
    [InlineData(10, 10, 57.9, 60.1)]
    public void A_window_after_the_end_or_without_length_lets_no_certificate_expire(int start, int end, double earliest, double latest)
    {
        var lab = WithWindow(order => (order.PlacedAt + (start * Day), order.PlacedAt + (end * Day)));
        var began = lab.Now;
        lab.UntilIssued(90 * Day);
        Assert.InRange((lab.Now - began).TotalDays, earliest, latest);
    }

    [Fact]
    public void A_certificate_that_a_lost_order_has_replaced_is_renewed_without_naming_it()
    {
        var lab = WithWindow(order => (order.PlacedAt + Day, order.PlacedAt + (2 * Day)));
        var first = lab.Authority.Orders[0];
        lab.Authority.Orders.Add(new("lost", first.Account, Shop, first.RenewalId, lab.Now) { Status = "valid" });
        lab.UntilIssued(3 * Day);
        Assert.Null(lab.Authority.Orders[2].Replaces);
        Assert.DoesNotContain("fail", lab.Actions);
    }

    [Fact]
    public void A_leader_that_is_cut_off_at_any_step_of_a_renewal_costs_no_second_order()
    {
        for (var (at, hasChanged) = (0, true); hasChanged; at++)
        {
            var (lab, steps) = (WithWindow(order => (order.PlacedAt + (60 * Minute), order.PlacedAt + (61 * Minute))), 0);
            lab.Authority.OnWire = () =>
            {
                if (steps++ == at)
                    lab.ChangeLeader(isCut: true);
            };
            lab.UntilIssued(62 * Minute);
            hasChanged = steps > at;
            Assert.Equal((at, 2), (at, lab.Authority.Orders.Count));
            Assert.Equal(lab.Authority.Orders[0].RenewalId, lab.Authority.Orders[1].Replaces);
        }
    }

    [Fact]
    public void A_failing_renewal_is_shown_at_once_and_the_end_is_announced_once()
    {
        var lab = With(Shop);
        lab.UntilIssued(Minute);
        var (chain, end) = (lab.Chain(), lab.Overview().NotAfter!.Value);
        lab.IsReachable = false;
        lab.RunFor(61 * Day);
        Assert.Equal("the authority could not validate shop.example: Timeout (connection)", lab.Overview().Problem);
        Assert.Equal([end.ToUnixTimeSeconds(), 1], Metrics(lab));
        Assert.Equal(lab.Overview().Problem, lab.Events.Last(e => e.Action == "fail").Actor.Attributes["error"]);

        lab.RunFor(16 * Day);
        Assert.StartsWith($"the certificate expires at {end:u}; the authority", lab.Overview().Problem);
        lab.RunFor(14 * Day);
        Assert.StartsWith("the certificate has expired at", lab.Overview().Problem);
        Assert.Equal(chain, lab.Proxy.Chains[Shop]);

        lab.IsReachable = true;
        lab.UntilIssued(1.1 * Day);
        lab.RunFor(Minute);
        Assert.Equal(["issue", "expiring", "expired", "renew"], lab.Actions.Where(action => action != "fail"));
        Assert.Equal(0, Metrics(lab)[1]);
    }

    [Fact]
    public void A_certificate_from_a_secret_is_never_ordered_and_its_end_is_announced()
    {
        var lab = With();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var pem = Sites.SelfSigned(key, lab.Now, lab.Now + (365 * Day), Shop) + key.ExportPkcs8PrivateKeyPem();
        lab.Do(new CreateSecret("tls-id", new() { Name = "tls", Data = Encoding.ASCII.GetBytes(pem) }) { At = lab.Now });
        lab.Deploy([new HttpRoute { Host = Shop, Certificate = "tls" }]);
        lab.RunFor(350 * Day);
        Assert.Empty(lab.Actions);
        lab.RunFor(16 * Day);
        Assert.Equal(["expiring", "expired"], lab.Actions);
        Assert.Empty(lab.Authority.Requests);

        lab.RemoveAll();
        lab.Until(() => lab.State.SiteCertificates.Count == 0, Minute);
    }

    private static AcmeLab WithWindow(Func<FakeAuthority.Order, (DateTimeOffset, DateTimeOffset)> window)
    {
        var lab = With(Shop);
        lab.Authority.Window = window;
        lab.UntilIssued(Minute);
        lab.RunFor(Minute);
        return lab;
    }

    private static double[] Metrics(AcmeLab lab)
    {
        var metrics = new MetricList();
        CertificateMetrics.Write(metrics, lab.State, lab.Now);
        return [.. metrics.All.Select(metric => metric.Points.Single().Value)];
    }
}
