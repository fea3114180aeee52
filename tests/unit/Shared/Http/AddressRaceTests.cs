using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Shared.Http;

namespace Orchestrator.Tests.Unit.Shared.Http;

public sealed class AddressRaceTests
{
    private readonly WatchedClock time = new();
    private readonly List<(string Address, TaskCompletionSource<Socket> Result, CancellationToken Stop)> attempts = [];

    [Fact]
    public async Task The_families_take_turns_and_the_first_connection_ends_the_other_attempts()
    {
        var race = StartAsync(["2001:db8::1", "2001:db8::2", "2001:db8::3", "192.0.2.1"], default);
        await time.PassAsync(AddressRace.AttemptDelay);
        await time.PassAsync(AddressRace.AttemptDelay);
        await time.NextTimerAsync();
        using var winner = NewSocket();
        attempts[1].Result.SetResult(winner);
        Assert.Same(winner, await race);
        Assert.Equal(["2001:db8::1", "192.0.2.1", "2001:db8::2"], attempts.Select(attempt => attempt.Address));
        Assert.All(attempts, attempt => Assert.True(attempt.Stop.IsCancellationRequested));
    }

    [Fact]
    public async Task A_second_connection_is_closed()
    {
        using Socket winner = NewSocket(), second = NewSocket();
        var race = new AddressRace(ConnectAsync, time).RunAsync([IPAddress.IPv6Loopback, IPAddress.Loopback], default);
        await time.PassAsync(AddressRace.AttemptDelay);
        Assert.Same(winner, await race);
        Assert.Equal((false, true), (winner.SafeHandle.IsClosed, second.SafeHandle.IsClosed));

        async Task<Socket> ConnectAsync(IPAddress address, CancellationToken stop)
        {
            if (address.Equals(IPAddress.Loopback))
                return winner;
            await Task.Delay(Timeout.InfiniteTimeSpan, time, stop).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            return second;
        }
    }

    [Theory]
    [InlineData(SocketError.NetworkUnreachable, SocketError.ConnectionRefused, SocketError.ConnectionRefused)]
    [InlineData(SocketError.ConnectionRefused, SocketError.HostUnreachable, SocketError.ConnectionRefused)]
    [InlineData(SocketError.HostUnreachable, SocketError.NetworkUnreachable, SocketError.HostUnreachable)]
    public async Task A_failure_starts_the_next_attempt_at_once_and_the_error_is_the_one_that_says_most(
        SocketError first, SocketError second, SocketError expected)
    {
        var race = new AddressRace(
            (address, _) => Task.FromException<Socket>(new SocketException((int)(address.Equals(IPAddress.Loopback) ? second : first))),
            time);
        var failure = await Assert.ThrowsAsync<SocketException>(() => race.RunAsync([IPAddress.IPv6Loopback, IPAddress.Loopback], default));
        Assert.Equal(expected, failure.SocketErrorCode);
    }

    [Fact]
    public async Task A_silent_address_does_not_hide_a_closed_port()
    {
        var race = StartAsync(["192.0.2.1", "2001:db8::1"], default);
        await time.NextTimerAsync();
        attempts[0].Result.SetException(new SocketException((int)SocketError.ConnectionRefused));
        await time.PassAsync(AddressRace.TimeoutAfterRefusal);
        Assert.Equal(SocketError.ConnectionRefused, (await Assert.ThrowsAsync<SocketException>(() => race)).SocketErrorCode);
    }

    [Fact]
    public async Task The_caller_ends_a_race_of_silent_addresses()
    {
        using var caller = new CancellationTokenSource();
        var race = StartAsync(["2001:db8::1", "192.0.2.1"], caller.Token);
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => race);
    }

    [Fact]
    public async Task A_request_goes_to_its_proxy_by_name()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        var address = $"localhost:{((IPEndPoint)proxy.LocalEndpoint).Port}";
        using var http = new HttpClient(HttpHandlers.Create(new EnvironmentProxy(name => name == "HTTP_PROXY" ? address : null)));
        var request = http.GetAsync("http://shop.invalid/a");
        using var client = await proxy.AcceptTcpClientAsync();
        using var reader = new StreamReader(client.GetStream());
        Assert.Equal("GET http://shop.invalid/a HTTP/1.1", await reader.ReadLineAsync());
        await client.GetStream().WriteAsync("HTTP/1.1 204 OK\r\n\r\n"u8.ToArray());
        using var response = await request;
        Assert.Equal(HttpStatusCode.NoContent, response.StatusCode);
    }

    [Fact]
    public async Task A_name_that_is_too_long_for_DNS_has_no_address()
    {
        var failure = await Assert.ThrowsAsync<SocketException>(() => TcpDialer.ConnectAsync(new string('a', 300), 1, default));
        Assert.Equal(SocketError.HostNotFound, failure.SocketErrorCode);
    }

    private static Socket NewSocket() => new(SocketType.Stream, ProtocolType.Tcp);

    private Task<Socket> StartAsync(string[] addresses, CancellationToken stop) => new AddressRace((address, token) =>
    {
        attempts.Add((address.ToString(), new(), token));
        return attempts[^1].Result.Task.WaitAsync(token);
    }, time).RunAsync([.. addresses.Select(IPAddress.Parse)], stop);

    /// <summary>Lets a test wait until the race has set its next timer.</summary>
    private sealed class WatchedClock : FakeTimeProvider
    {
        private readonly Channel<TimeSpan> timers = Channel.CreateUnbounded<TimeSpan>();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            timers.Writer.TryWrite(dueTime);
            return timer;
        }

        internal Task<TimeSpan> NextTimerAsync() => timers.Reader.ReadAsync().AsTask();

        internal async Task PassAsync(TimeSpan expected)
        {
            Assert.Equal(expected, await NextTimerAsync());
            Advance(expected);
        }
    }
}
