using System.Net;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Dashboard;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Tests.Unit.Dashboard;

public sealed class DashboardAuthenticatorTests
{
    private const string Password = "correct horse battery";

    private static readonly IPAddress User = new([10, 0, 0, 1]);
    private static readonly IPAddress Guesser = new([10, 0, 0, 2]);

    private readonly FakeTimeProvider clock = new();

    [Fact]
    public void All_managers_give_a_user_one_key_for_drafts_and_another_user_another()
    {
        var (one, other) = (Create(), Create());

        Assert.Equal(one.DeriveDraftKey("ann"), other.DeriveDraftKey("ann"));
        Assert.NotEqual(one.DeriveDraftKey("ann"), one.DeriveDraftKey("bob"));

        static DashboardAuthenticator Create() => new(null, TimeProvider.System, () => new byte[32]);
    }

    [Fact]
    public void A_key_admits_one_browser_once()
    {
        var admission = new DashboardAuthenticator(null, clock);
        var key = admission.NewKey();

        var cookie = admission.Redeem(key);

        Assert.NotEqual(key, cookie);
        Assert.NotNull(admission.FindSession(cookie));
        Assert.Null(admission.Redeem(key));
    }

    [Fact]
    public void A_session_of_one_manager_is_valid_on_another_until_it_expires()
    {
        var cookie = OfManager(key: 1).LogInUser("token");

        Assert.Equal("token", OfManager(key: 1).FindSession(cookie)?.Token);
        Assert.Null(OfManager(key: 2).FindSession(cookie));
        Assert.Null(OfManager(key: 1).FindSession(cookie[..^2]));
        clock.Advance(DashboardAuthenticator.SealedSessionTime);
        Assert.Null(OfManager(key: 1).FindSession(cookie));
    }

    [Fact]
    public async Task A_cookie_does_not_open_a_managers_session_again_after_its_logout()
    {
        var manager = OfManager(key: 1);
        var cookie = manager.LogInUser("token");

        await manager.EndSessionAsync(cookie, CancellationToken.None);

        Assert.Null(manager.FindSession(cookie));
        Assert.Null(manager.FindSession(cookie.ToUpperInvariant()));
    }

    [Fact]
    public async Task A_logout_at_one_manager_ends_only_that_session_and_its_open_calls_at_another()
    {
        var ended = new HashSet<DashboardSession>();
        var logouts = new SharedLogouts(
            (_, session, _) => Task.FromResult(ended.Contains(session)), (_, session, _) => Task.FromResult(ended.Add(session)));
        var first = new DashboardAuthenticator(null, clock, () => new byte[32], logouts);
        var second = new DashboardAuthenticator(null, clock, () => new byte[32], logouts);
        var (cookie, other) = (first.LogInUser("token"), first.LogInUser("token"));
        var lasting = second.LastsAsync(second.FindSession(cookie)!, new TaskCompletionSource().Task);

        await first.EndSessionAsync(cookie, CancellationToken.None);
        clock.Advance(DashboardAuthenticator.LogoutCheckInterval);

        Assert.False(await lasting);
        Assert.Null(await second.ConfirmSessionAsync(cookie, CancellationToken.None));
        Assert.NotNull(await second.ConfirmSessionAsync(other, CancellationToken.None));
    }

    [Fact]
    public void A_new_key_voids_the_one_before_it_and_keeps_the_browsers()
    {
        var admission = new DashboardAuthenticator(null, clock);
        var cookie = admission.Redeem(admission.NewKey());
        var old = admission.NewKey();

        admission.NewKey();

        Assert.Null(admission.Redeem(old));
        Assert.NotNull(admission.FindSession(cookie));
    }

    [Fact]
    public void A_wrong_password_delays_the_next_try_from_its_address_only()
    {
        var admission = new DashboardAuthenticator(Password, clock);

        Assert.Contains("Incorrect password", Refusal(admission, "wrong", Guesser), StringComparison.Ordinal);
        Assert.Contains("Try again in a second", Refusal(admission, Password, Guesser), StringComparison.Ordinal);
        Assert.NotNull(admission.FindSession(admission.LogIn(Password, User)));

        clock.Advance(LoginThrottle.Delay);
        Assert.NotNull(admission.FindSession(admission.LogIn(Password, Guesser)));
    }

    [Fact]
    public void Many_wrong_passwords_make_each_try_cost_a_minute_and_keep_the_right_one_from_nobody()
    {
        var admission = new DashboardAuthenticator(Password, clock);
        for (var i = 1; i < LoginThrottle.AttackThreshold; i++)
            Assert.Contains("in a second", Refusal(admission, "wrong", new([10, 0, 1, (byte)i])), StringComparison.Ordinal);

        Assert.Contains("in 60 seconds", Refusal(admission, "wrong", Guesser), StringComparison.Ordinal);
        Assert.NotNull(admission.FindSession(admission.LogIn(Password, User)));

        clock.Advance(LoginThrottle.AttackDelay);
        Assert.Contains("in a second", Refusal(admission, "wrong", Guesser), StringComparison.Ordinal);
    }

    [Fact]
    public void The_addresses_of_one_IPv6_network_are_one_sender()
    {
        var admission = new DashboardAuthenticator(Password, clock);
        Refusal(admission, "wrong", IPAddress.Parse("2001:db8:1:2::1"));

        Assert.Contains("your address", Refusal(admission, Password, IPAddress.Parse("2001:db8:1:2:ffff::9")), StringComparison.Ordinal);
        Assert.NotNull(admission.LogIn(Password, IPAddress.Parse("2001:db8:1:3::1")));
    }

    [Fact]
    public void Without_a_password_nobody_can_log_in() => Refusal(new(null, clock), "", User);

    private DashboardAuthenticator OfManager(byte key) => new(null, clock, () => [key, .. new byte[31]]);

    private static string Refusal(DashboardAuthenticator admission, string password, IPAddress from) =>
        Assert.Throws<ApiException>(() => admission.LogIn(password, from)).Message;
}
