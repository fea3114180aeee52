using System.Net;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Proxy.Guards;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Tests.Unit.Proxy;

public sealed class GuardTests
{
    /// <summary>The hash of "secret".</summary>
    internal const string Bcrypt = "$2b$04$abcdefghijklmnopqrstuu2r9OfJnfCsdneAXAGHnS4UpFFP8WIrW";

    private static readonly RateLimitConfig TwoASecond = new() { Requests = 2, Period = TimeSpan.FromSeconds(1), Burst = 3 };

    /// <summary>The hashes are those of OpenSSL and libxcrypt.</summary>
    [Theory]
    [InlineData("$apr1$r31.....$HqJZimcKQFAMYayBlzkrA/", "myPassword")]
    [InlineData("$apr1$ab$O48q1R9ds.QQ.mNe0vdA21", "a pässword that is longer than sixteen bytes")]
    [InlineData("$2y$04$abcdefghijklmnopqrstuum174eFeoTj0DHmtuueFaS3Wde4P7wHG", "pässword")]
    [InlineData(Bcrypt, "secret")]
    [InlineData("{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=", "secret")]
    public void A_hash_of_htpasswd_accepts_its_password_only(string hash, string password)
    {
        Assert.Null(PasswordLines.FindDefect(hash));
        Assert.True(PasswordHashes.Verify(hash, Encoding.UTF8.GetBytes(password)));
        Assert.False(PasswordHashes.Verify(hash, Encoding.UTF8.GetBytes(password + "x")));
        Assert.False(PasswordHashes.Verify(hash, []));
        Assert.False(PasswordHashes.Verify(hash, [0, 255, .. new byte[BasicAuthenticator.MaxCredentialBytes]]));
    }

    [Theory]
    [InlineData("ann:secret", "user ann cannot log in, because its hash is not bcrypt, apr1 or SHA-1")]
    [InlineData("ann:$2y$31$abcdefghijklmnopqrstuum174eFeoTj0DHmtuueFaS3Wde4P7wHG",
        "user ann cannot log in, because its bcrypt cost is outside 4-14")]
    [InlineData("secret", null)]
    [InlineData("# nobody", null)]
    public async Task A_line_that_cannot_be_used_admits_nobody_and_is_reported(string line, string? problem)
    {
        var users = new BasicUsers(new() { Users = [line] });

        Assert.Equal(problem, PasswordLines.FindProblem([line]));
        Assert.Equal(
            LoginResult.Refused, await new BasicAuthenticator(TimeProvider.System).CheckAsync(users, Basic("ann:secret"), IPAddress.Loopback));
    }

    [Fact]
    public async Task Credentials_are_hashed_once_and_an_unknown_user_is_refused_with_a_known_password()
    {
        var (logins, users) = (new BasicAuthenticator(TimeProvider.System), new BasicUsers(new() { Users = [$"ann:{Bcrypt}"] }));
        Task<LoginResult> Check(string credentials) => logins.CheckAsync(users, Basic(credentials), IPAddress.Loopback).AsTask();

        Assert.All(
            await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => Check("ann:secret"))), r => Assert.Equal(LoginResult.Accepted, r));
        Assert.Equal(1, logins.Computed);
        Assert.Equal(LoginResult.Refused, await Check("bob:secret"));
        Assert.Equal(LoginResult.Refused, await Check("ann:wrong"));
        Assert.Equal(3, logins.Computed);
    }

    [Fact]
    public async Task A_client_that_guesses_fills_only_its_own_part_of_the_queue_and_known_users_pass_it()
    {
        // The pause after the first wrong password never ends on this clock.
        var logins = new BasicAuthenticator(new StalledTimers());
        var users = new BasicUsers(new() { Users = [$"ann:{Bcrypt}"] });
        Task<LoginResult> Check(string credentials, string client) =>
            logins.CheckAsync(users, Basic(credentials), IPAddress.Parse(client)).AsTask();
        Assert.Equal(LoginResult.Accepted, await Check("ann:secret", "10.0.0.1"));

        var waiting = Enumerable.Range(0, BasicAuthenticator.MaxWaitingForClient).Select(i => Check($"ann:{i}", "10.0.0.2")).ToList();

        Assert.Equal(LoginResult.Busy, await Check("ann:more", "10.0.0.2"));
        Assert.False(Check("ann:other", "10.0.0.3").IsCompleted);
        Assert.Equal(LoginResult.Accepted, await Check("ann:secret", "10.0.0.2"));
        Assert.DoesNotContain(waiting, check => check.IsCompleted);
    }

    [Fact]
    public void A_bucket_allows_its_burst_and_then_its_rate()
    {
        var limiter = new RateLimiter();
        double Take(double seconds) => limiter.Take(this, TwoASecond, IPAddress.Loopback, TimeSpan.FromSeconds(seconds)).TotalSeconds;

        Assert.Equal([0, 0, 0, 0.5, 0.25, 0, 0.5], new[] { 0, 0, 0, 0, 0.25, 0.5, 0.5 }.Select(Take));
        Assert.Equal([0, 0, 0, 0.5], new[] { 100.0, 100, 100, 100 }.Select(Take));
    }

    [Fact]
    public void A_bucket_belongs_to_a_route_and_an_address_or_a_network_of_IPv6()
    {
        var (limiter, one) = (new RateLimiter(), TwoASecond with { Burst = 1 });
        bool Take(object route, string client) => limiter.Take(route, one, IPAddress.Parse(client), TimeSpan.Zero) == TimeSpan.Zero;

        Assert.True(Take(this, "2001:db8::1") && Take(this, "2001:db8:0:1::1") && Take(this, "10.0.0.1") && Take(this, "10.0.0.2"));
        Assert.False(Take(this, "2001:db8::2"));
        Assert.True(Take(new object(), "10.0.0.1"));
    }

    [Fact]
    public void A_flood_of_addresses_neither_grows_the_buckets_nor_frees_a_client_that_goes_on()
    {
        var (limiter, one) = (new RateLimiter(), TwoASecond with { Burst = 1 });
        limiter.Take(this, one, IPAddress.IPv6Loopback, TimeSpan.Zero);
        for (var i = 1; i <= 2 * RateLimiter.MaxBuckets; i++)
        {
            limiter.Take(this, one, new(i), TimeSpan.Zero);
            if (i % 10_000 == 0)
                Assert.NotEqual(TimeSpan.Zero, limiter.Take(this, one, IPAddress.IPv6Loopback, TimeSpan.Zero));
        }

        Assert.InRange(limiter.Count, 1, RateLimiter.MaxBuckets);
    }

    internal static string Basic(string credentials) => $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(credentials))}";

    /// <summary>A clock that moves with every reading, and whose timers never fire.</summary>
    private sealed class StalledTimers : TimeProvider
    {
        private long now;

        public override long GetTimestamp() => Interlocked.Add(ref now, TimestampFrequency);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new FakeTimeProvider().CreateTimer(callback, state, dueTime, period);
    }
}
