using System.Text;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using static Orchestrator.Tests.Simulation.Acme.AcmeLab;

namespace Orchestrator.Tests.Simulation.Acme;

/// <summary>First orders, and the settings and routes that cause or end them.</summary>
public sealed class OrderTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public void A_route_gets_a_certificate_by_one_order_and_its_token_is_withdrawn()
    {
        var lab = With(Shop);
        lab.UntilIssued(TimeSpan.FromSeconds(5));

        Assert.Equal(Assert.Single(lab.Authority.Orders).Chain, lab.Proxy.Chains[Shop]);
        Assert.Empty(lab.Proxy.Challenges);
        Assert.Equal((CertificateSource.Acme, null), (lab.Overview().Source, lab.Overview().Problem));
        Assert.InRange(lab.Overview().NotAfter!.Value, lab.Now + (89 * Day), lab.Now + (90 * Day));
        Assert.Equal(["issue"], lab.Actions);
    }

    [Fact]
    public void Nothing_is_sent_or_resolved_until_the_operator_names_an_authority()
    {
        var lab = new AcmeLab { Addresses = () => throw new InvalidOperationException("resolved") };
        lab.Deploy(Shop);
        var index = lab.State.Index;
        lab.RunFor(Day);
        Assert.Empty(lab.Authority.Requests);
        Assert.Empty(lab.Log.Lines);
        Assert.Equal(index, lab.State.Index);
        Assert.Contains("--acme-directory", lab.Overview().Problem);

        lab.Addresses = () => [];
        lab.Configure(lab.Config);
        lab.UntilIssued(Minute);
    }

    [Fact]
    public void Private_names_and_routes_without_TLS_never_reach_the_authority()
    {
        var lab = With("shop.internal");
        lab.Deploy([new HttpRoute { Host = Shop, Schemes = RouteSchemes.Http }]);
        lab.RunFor(Day);
        Assert.Empty(lab.Authority.Requests);
        Assert.Equal(["shop.internal"], lab.Proxy.Chains.Keys);
    }

    [Fact]
    public void A_private_name_is_signed_again_before_its_end_by_the_same_CA()
    {
        var lab = new AcmeLab();
        lab.Deploy("shop.test");
        lab.UntilIssued(Minute, "shop.test");
        var root = lab.State.PrivateCa!.Certificate;
        lab.UntilIssued(61 * Day, "shop.test");
        Assert.Equal(default, Sites.Verify(lab.Chain("shop.test")!, root, lab.Now + (89 * Day)));

        lab.RemoveAll();
        lab.Until(() => lab.State.SiteCertificates.Count == 0, Minute);
    }

    [Fact]
    public void A_wildcard_is_proved_by_the_hook_and_a_name_below_it_causes_no_order()
    {
        var lab = With(Wildcard);
        lab.UntilIssued(Minute, Wildcard);
        lab.RunFor(Day);
        Assert.Equal(Wildcard, Assert.Single(lab.Authority.Orders).Host);
        Assert.Empty(lab.Zone);
    }

    [Fact]
    public void A_wildcard_without_a_hook_is_not_ordered_and_says_why()
    {
        var lab = new AcmeLab();
        lab.Configure(lab.Config with { DnsHook = null });
        lab.Deploy(Wildcard);
        lab.RunFor(Day);
        Assert.Empty(lab.Authority.Requests);
        Assert.Contains("--acme-dns-hook", lab.Overview(Wildcard).Problem);
    }

    [Theory]
    [InlineData(Shop, true, true)]
    [InlineData(Shop, false, true)]
    [InlineData(Shop, true, false)]
    [InlineData(Wildcard, true, true)]
    public void A_new_leader_goes_on_with_the_same_account_and_order_from_every_step(string host, bool isCut, bool listsOrders)
    {
        var at = 0;
        for (var hasChanged = true; hasChanged; at++)
        {
            var (lab, steps) = (With(host), 0);
            lab.Authority.ListsOrders = listsOrders;
            lab.Authority.OnWire = () =>
            {
                if (steps++ == at)
                    lab.ChangeLeader(isCut);
            };
            lab.UntilIssued(Minute, host);
            lab.RunFor(Minute);

            hasChanged = steps > at;
            Assert.Equal((at, 1, 1), (at, lab.Authority.Accounts.Count, lab.Authority.Orders.Count));
            Assert.Equal(lab.Authority.Orders[0].Chain, lab.Proxy.Chains[host]);
            Assert.Empty(lab.Proxy.Challenges.Concat(lab.Zone));
            Assert.Equal(["issue"], lab.Actions);
        }

        Assert.True(at > 20, $"an order had only {at} steps");
    }

    [Fact]
    public void A_redeploy_uses_the_kept_certificate_which_is_neither_served_nor_renewed_meanwhile()
    {
        var lab = With(Shop);
        lab.UntilIssued(Minute);
        var chain = lab.Proxy.Chains[Shop];
        lab.RemoveAll();
        lab.RunFor(29 * Day);
        Assert.Empty(lab.Proxy.Chains);

        lab.Deploy(Shop);
        Assert.Equal(chain, lab.Proxy.Chains[Shop]);
        lab.RunFor(20 * Day);
        lab.RemoveAll();
        lab.RunFor(29 * Day);
        Assert.NotNull(lab.Chain());
        lab.Until(() => lab.State.SiteCertificates.Count == 0, 2 * Day);
        Assert.Single(lab.Authority.Orders);
    }

    [Fact]
    public void A_route_that_is_removed_within_its_order_leaves_no_DNS_record_and_resumes_the_order()
    {
        var lab = With(Wildcard);
        lab.Authority.Intercept = kind => kind == "challenge" ? FakeAuthority.Problem(429, "rateLimited", "wait", 10 * Minute) : null;
        lab.Until(() => lab.Overview(Wildcard).Problem is not null, Minute);
        Assert.Single(lab.Zone);
        lab.RemoveAll();
        lab.Until(() => lab.Zone.Count == 0, Minute);

        lab.Authority.Intercept = _ => null;
        lab.Deploy(Wildcard);
        lab.UntilIssued(11 * Minute, Wildcard);
        Assert.Single(lab.Authority.Orders);
    }

    [Fact]
    public void Another_directory_replaces_the_certificates_and_the_old_ones_serve_until_then()
    {
        var lab = With(Shop);
        lab.Authority.Window = lab.Other.Window = order => (order.PlacedAt + (60 * Day), order.PlacedAt + (61 * Day));
        lab.UntilIssued(Minute);
        lab.Other.Intercept = _ => throw new HttpRequestException("Connection refused");
        lab.Configure(lab.Config with { Directory = lab.Other.Directory });
        var requests = lab.Authority.Requests.Count + 1; // one may be under way
        lab.RunFor(Day);
        Assert.Equal(lab.Authority.Orders[0].Chain, lab.Proxy.Chains[Shop]);
        Assert.Contains("other-ca.example/directory cannot be reached", lab.Overview().Problem);

        lab.Other.Intercept = _ => null;
        lab.UntilIssued(11 * Minute);
        Assert.Null(Assert.Single(lab.Other.Orders).Replaces);
        Assert.InRange(lab.Authority.Requests.Count, 0, requests);

        lab.Configure(lab.Config);
        lab.UntilIssued(Minute);
        Assert.Single(lab.Authority.Accounts);
    }

    [Fact]
    public void A_directory_that_is_removed_within_an_order_gets_no_further_request()
    {
        var lab = With(Shop);
        lab.Until(() => lab.State.SiteCertificates.GetValueOrDefault(Shop)?.Challenge is not null, Minute);
        lab.Configure(null);
        var requests = lab.Authority.Requests.Count;
        lab.RunFor(Day);
        Assert.Equal(requests, lab.Authority.Requests.Count);
        Assert.Empty(lab.Proxy.Challenges);
    }

    [Fact]
    public void A_new_email_address_reaches_the_existing_account()
    {
        var lab = With(Shop);
        lab.UntilIssued(Minute);
        lab.Configure(lab.Config with { Email = "ops@shop.example" });
        lab.RunFor(Minute);
        Assert.Equal("""["mailto:ops@shop.example"]""", Assert.Single(lab.Authority.Accounts).Contact);
    }

    [Fact]
    public async Task Keys_are_in_snapshots_and_so_in_backups_but_in_no_event_log_or_overview()
    {
        var lab = With(Shop, "shop.test");
        lab.UntilIssued(Minute);
        var state = lab.State;
        string[] keys =
            [state.PrivateCa!.Key, state.AcmeAccounts.Values.Single().Key, .. state.SiteCertificates.Values.Select(c => c.Issued!.Key)];
        var shown = string.Join('\n',
        [
            .. lab.Log.Lines, .. lab.Events.Select(e => Encoding.UTF8.GetString(ModelJson.Write(e))), $"{lab.Overview()}",
            $"{state.PrivateCa}", .. state.AcmeAccounts.Values.Select(a => $"{a}"), .. state.SiteCertificates.Values.Select(c => $"{c}"),
        ]);
        Assert.All(keys, key => Assert.DoesNotContain(key.Split('\n')[1], shown));

        using var snapshot = new MemoryStream([.. StateSnapshot.Lines(state).SelectMany(line => line)]);
        var restored = await StateSnapshot.ReadAsync(snapshot, CancellationToken.None);
        Assert.Equal(state.PrivateCa, restored.PrivateCa);
        Assert.Equal(state.AcmeAccounts.Values, restored.AcmeAccounts.Values);
        Assert.Equal(state.SiteCertificates.Values, restored.SiteCertificates.Values);
    }

    [Fact]
    public void The_authority_is_not_asked_while_a_proxy_lacks_the_token_unless_its_node_is_down()
    {
        var lab = With(Shop);
        lab.Silent.Add(new("node-2"));
        lab.RunFor(Minute);
        Assert.Empty(lab.Authority.TimesOf("challenge"));
        Assert.Equal("the proxy on host-2 has not confirmed the authority's challenge", lab.Overview().Problem);

        lab.Do(new SetNodeState(new("node-2"), NodeState.Down, "heartbeat failure") { At = lab.Now });
        lab.UntilIssued(2 * Minute);
        Assert.Single(lab.Authority.Orders);
    }

    [Fact]
    public void One_broken_proxy_delays_an_order_by_minutes_and_all_broken_ones_prevent_it()
    {
        var lab = With(Shop);
        lab.Silent.AddRange([new("node-1"), new("node-2")]);
        lab.RunFor(30 * Minute);
        Assert.Empty(lab.Authority.TimesOf("challenge"));
        lab.Silent.RemoveAt(0);
        lab.UntilIssued(30 * Minute);
        Assert.Contains(lab.Log.Lines, line => line.Contains("although the proxy on host-2", StringComparison.Ordinal));
    }
}
