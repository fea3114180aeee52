using System.Net;
using System.Net.Sockets;
using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State.Commands;
using static Orchestrator.Tests.Simulation.Acme.AcmeLab;

namespace Orchestrator.Tests.Simulation.Acme;

/// <summary>An authority that is away, refuses, limits or talks nonsense, and names that it cannot validate.</summary>
public sealed class AuthorityFaultTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public void A_name_that_points_elsewhere_says_so_and_is_ordered_soon_after_its_address_has_changed()
    {
        var lab = With(Shop);
        (lab.Addresses, lab.IsReachable) = (() => ["203.0.113.9"], false);
        lab.RunFor(3 * Day);
        Assert.Equal(
            "shop.example points to 203.0.113.9, which is no node; the authority could not validate shop.example: Timeout (connection)",
            lab.Overview().Problem);
        Assert.InRange(lab.Authority.Orders.Count, 8, 9);

        (lab.Addresses, lab.IsReachable) = (() => ["192.0.2.2"], true);
        lab.UntilIssued(Hour + Minute);
        Assert.Null(lab.Overview().Problem);
    }

    [Theory]
    [InlineData("203.0.113.9", "shop.example points to 203.0.113.9, which is no node")]
    [InlineData("", "shop.example has no address in DNS")]
    [InlineData(null, "the leading manager cannot resolve shop.example: ")]
    public void A_site_behind_NAT_or_unknown_to_the_managers_resolver_is_not_delayed(string? address, string finding)
    {
        var lab = With(Shop);
        lab.Addresses = () => address?.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            ?? throw new SocketException((int)SocketError.TryAgain);
        lab.Until(() => lab.Overview().Problem is not null, Minute);
        Assert.StartsWith(finding, lab.Overview().Problem);
        Assert.Empty(lab.Authority.Orders);
        lab.UntilIssued(TimeSpan.FromSeconds(5));
        Assert.Null(lab.Overview().Problem);
    }

    [Fact]
    public void Redeploys_new_leaders_and_changing_addresses_cause_at_most_five_failed_validations_an_hour()
    {
        var lab = With(Shop);
        var turn = 0;
        (lab.Addresses, lab.IsReachable) = (() => [$"203.0.113.{++turn % 200}"], false);
        for (var minutes = 0; minutes < 180; minutes += 2)
        {
            lab.RunFor(Minute);
            lab.ChangeLeader(isCut: false);
            lab.RunFor(Minute);
            lab.RemoveAll();
            lab.Deploy(Shop);
        }

        var failures = lab.Authority.TimesOf("challenge").ToList();
        Assert.InRange(failures.Count, 6, 8);
        Assert.All(failures.Zip(failures.Skip(5)), pair => Assert.True(pair.Second - pair.First > Hour));
    }

    [Fact]
    public void An_update_of_the_service_brings_the_retry_forward()
    {
        var lab = With(Shop);
        lab.IsReachable = false;
        lab.RunFor(10 * Hour);
        Assert.True(lab.Overview().NextOrder > lab.Now + (10 * Hour));
        lab.IsReachable = true;
        var service = lab.State.Services.Values.Single();
        var forced = service.Spec with { TaskTemplate = service.Spec.TaskTemplate with { ForceUpdate = 1 } };
        lab.Do(new UpdateService(service.Id, service.Version.Index, forced) { At = lab.Now });
        lab.UntilIssued(Minute);
    }

    [Fact]
    public void An_authority_that_is_away_gets_one_request_at_a_time_for_all_names_and_open_orders_go_on_afterwards()
    {
        string[] hosts = [.. Enumerable.Range(1, 12).Select(number => $"shop{number}.example")];
        var lab = With(hosts);
        lab.Until(() => lab.Authority.Orders.Count > 0, Minute);
        lab.Authority.Intercept = _ => throw new HttpRequestException("Connection refused");
        lab.RunFor(Hour);
        var requests = lab.Authority.Requests.Count;
        lab.RunFor(Hour);
        Assert.InRange(lab.Authority.Requests.Count - requests, 5, 7);
        Assert.All(hosts, host => Assert.Contains("cannot be reached: Connection refused", lab.Overview(host).Problem));

        lab.Authority.Intercept = _ => null;
        lab.Until(() => hosts.All(host => lab.Chain(host) is not null), 11 * Minute);
        Assert.Equal(hosts.Length, lab.Authority.Orders.Count);
    }

    [Theory]
    [InlineData("new-order", 429, "rateLimited")]
    [InlineData("finalize", 429, "rateLimited")]
    [InlineData("new-account", 429, "rateLimited")]
    [InlineData("order", 503, "serverInternal")]
    public void Retry_After_holds_across_a_new_leader_and_new_settings(string kind, int status, string type)
    {
        var lab = With(Shop);
        lab.Authority.Intercept = asked => asked == kind ? FakeAuthority.Problem(status, type, "too many", 5 * Hour) : null;
        lab.RunFor(Minute);
        Assert.Equal($"the authority reports: too many ({type})", lab.Overview().Problem);
        Assert.InRange(lab.Overview().NextOrder!.Value, lab.Now + (4.9 * Hour), lab.Now + (5 * Hour));

        var requests = lab.Authority.Requests.Count;
        lab.Authority.Intercept = _ => null;
        lab.Configure(lab.Config with { Email = "ops@shop.example" });
        lab.ChangeLeader(isCut: false);
        lab.RunFor(4.9 * Hour);
        Assert.Equal(requests, lab.Authority.Requests.Count);
        lab.UntilIssued(0.1 * Hour);
        Assert.Single(lab.Authority.Orders);
    }

    [Fact]
    public void New_names_stay_within_the_accounts_limit_of_orders_and_the_others_say_that_they_wait()
    {
        var lab = With(Enumerable.Range(1000, 400).Select(number => $"shop{number}.example"));
        lab.Authority.Intercept = kind => kind == "new-order" ? FakeAuthority.Problem(429, "rateLimited", "one domain", 7 * Day) : null;
        lab.RunFor(5 * Minute);
        lab.ChangeLeader(isCut: false);
        lab.RunFor(7 * Minute);
        Assert.InRange(lab.Authority.TimesOf("new-order").Count(), RateBudget.NewOrders.Capacity + 15, 300);
        Assert.StartsWith("it waits for its turn", lab.Overview("shop1399.example").Problem);
    }

    [Fact]
    public void A_refused_name_does_not_hold_up_the_others()
    {
        var lab = With(Shop, Wildcard);
        lab.HookFailure = "the DNS hook zone has failed with exit code 1: no such zone";
        lab.UntilIssued(Minute);
        lab.RunFor(Hour);
        Assert.Equal(lab.HookFailure, lab.Overview(Wildcard).Problem);

        lab.HookFailure = null;
        lab.UntilIssued(2 * Hour, Wildcard);
        Assert.Equal(2, lab.Authority.Orders.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_account_that_the_authority_has_lost_or_deactivated_is_made_again(bool isDeactivated)
    {
        var lab = With(Shop);
        lab.UntilIssued(Minute);
        if (isDeactivated)
            lab.Authority.Accounts[0].IsDeactivated = true;
        else
            lab.Authority.Accounts.Clear();
        lab.Deploy("www.shop.example");
        lab.UntilIssued(5 * Minute, "www.shop.example");
        Assert.Single(lab.Authority.Accounts, account => !account.IsDeactivated);
    }

    [Fact]
    public void A_refused_nonce_is_replaced_at_once_but_not_for_ever()
    {
        var (lab, refusals) = (With(Shop), 0);
        lab.Authority.Intercept = kind => kind is not ("directory" or "nonce") && ++refusals % 3 != 0 ? BadNonce() : null;
        lab.UntilIssued(Minute);
        Assert.Equal(["issue"], lab.Actions);
        Assert.Single(lab.Authority.TimesOf("nonce"));

        lab.Authority.Intercept = kind => kind == "new-order" ? BadNonce() : null;
        lab.Deploy("www.shop.example");
        lab.Until(() => lab.Overview("www.shop.example").Problem == "the authority reports: stale (badNonce)", Minute);

        static HttpResponseMessage BadNonce() => FakeAuthority.Problem(400, "badNonce", "stale");
    }

    [Theory]
    [InlineData("directory", 200, "<html>", "the response of https://ca.example/directory is not ACME: it is not a JSON object")]
    [InlineData("directory", 404, "secret page", "https://ca.example/directory responds with status 404")]
    [InlineData("directory", 302, "", "https://ca.example/directory responds with status 302")]
    [InlineData("directory", 200, """{"newNonce": 7}""", "a directory has the member newNonce")]
    [InlineData("directory", 200, """{"newNonce": "http://ca.example/n", "newAccount": "", "newOrder": ""}""", "ACME needs HTTPS URLs")]
    [InlineData(
        "directory", 200, """{"newNonce": "", "newAccount": "", "newOrder": "", "meta": {"externalAccountRequired": true}}""", "binding")]
    [InlineData(
        "new-account", 400, """{"type": "x", "detail": "a\u001b[2J\nb", "subproblems": [{"detail": "c"}, 1]}""", @"a\u001b[2J\nb: c (x)")]
    [InlineData("new-order", 201, "{}", "a new order is named in a Location header")]
    [InlineData("order", 200, "[]", "it is not a JSON object")]
    [InlineData("order", 200, """{"status": "processing"}""", "the authority's order is still processing")]
    [InlineData("order", 404, "", "responds with status 404")]
    [InlineData("authorization", 200, """{"status": "expired"}""", "the authorization is expired")]
    [InlineData(
        "authorization", 200, """{"status": "pending", "challenges": [{"type": "http-01", "url": "", "token": "../x"}]}""",
        "no valid http-01")]
    [InlineData("challenge", 200, "{}", "the validation does not end")]
    [InlineData("certificate", 200, "nothing", "the authority's certificate cannot be used: there is no PEM certificate")]
    [InlineData("certificate", 200, null, "is larger than 64 KiB")]
    public void A_wrong_response_is_explained_and_the_name_recovers(string kind, int status, string? body, string problem)
    {
        var lab = With(Shop);
        body ??= new('x', AcmeTransport.MaxResponseBytes + 1);
        lab.Authority.Intercept = asked => asked == kind ? new((HttpStatusCode)status) { Content = new StringContent(body) } : null;
        lab.Until(() => lab.Overview().Problem is not null, Hour);
        Assert.Contains(problem, lab.Overview().Problem);

        lab.Authority.Intercept = _ => null;
        lab.UntilIssued(2 * Minute);
    }

    [Fact]
    public void A_certificate_for_another_key_or_one_that_has_expired_does_not_replace_the_present_one()
    {
        var lab = With(Shop);
        lab.UntilIssued(Minute);
        var chain = lab.Chain()!;
        lab.Authority.Garble = _ => chain;
        lab.Until(() => lab.Overview().Problem is not null, 61 * Day);
        Assert.EndsWith("the key does not belong to the certificate", lab.Overview().Problem);

        (lab.Authority.Garble, lab.Authority.Lifetime) = (issued => issued, -Day);
        lab.RunFor(2 * Minute);
        Assert.EndsWith("by the clock of the leading manager", lab.Overview().Problem);
        Assert.Equal(chain, lab.Proxy.Chains[Shop]);
    }
}
