using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Orchestrator.Daemon.Joining;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Unit.Daemon.Membership;

public sealed class JoinCallTests
{
    private static readonly JoinedNode Joined = new(null!, []);
    private readonly List<string> asked = [];

    [Fact]
    public async Task Managers_that_elect_a_leader_are_asked_again()
    {
        Assert.Same(Joined, await JoinAsync(Lost("The swarm does not have a leader"), Lost("the connection was lost"), null));
        Assert.Equal(["one", "two", "one"], asked);
    }

    [Fact]
    public async Task An_unreachable_address_is_reported_at_once()
    {
        var refused = await Assert.ThrowsAsync<ApiException>(() => JoinAsync(Nobody(), Nobody()));
        Assert.Equal("no manager could be reached to admit this node: one: Connection refused; two: Connection refused", refused.Message);
        Assert.Equal(2, asked.Count);
    }

    [Fact]
    public async Task An_untrusted_server_at_the_address_is_asked_once()
    {
        var untrusted = new RpcException(
            RpcStatus.Unavailable, "the server at this address is refused", new HttpRequestException("", new AuthenticationException()));
        await Assert.ThrowsAsync<ApiException>(() => JoinAsync(untrusted, Nobody()));
        Assert.Equal(2, asked.Count);
    }

    [Fact]
    public async Task Retries_end_at_the_timeout()
    {
        var refused = await Assert.ThrowsAsync<ApiException>(() => JoinAsync([.. Enumerable.Repeat(Lost("busy"), 1000)]));
        Assert.Equal((503, "no manager could be reached to admit this node: one: busy; two: busy"), (refused.Status, refused.Message));
        Assert.InRange(asked.Count, 4, 999);
    }

    [Fact]
    public async Task A_refusal_is_final()
    {
        var refused = await Assert.ThrowsAsync<ApiException>(
            () => JoinAsync(new RpcException(RpcStatus.PermissionDenied, "the join token is not valid")));
        Assert.Equal((400, "one: the join token is not valid"), (refused.Status, refused.Message));
        Assert.Single(asked);
    }

    /// <param name="responses">One for each call; null admits the node.</param>
    private Task<JoinedNode> JoinAsync(params RpcException?[] responses)
    {
        var call = new JoinCall(
            address =>
            {
                asked.Add(((DnsEndPoint)address).Host);
                return responses[asked.Count - 1] is { } failure ? Task.FromException<JoinedNode>(failure) : Task.FromResult(Joined);
            },
            TimeSpan.FromSeconds(20), new SkippingClock());
        return call.RunAsync(
            [("one", new DnsEndPoint("one", 2377)), ("two", new DnsEndPoint("two", 2377))], TestContext.Current.CancellationToken);
    }

    private static RpcException Lost(string why) => new(RpcStatus.Unavailable, why);

    private static RpcException Nobody() =>
        new(RpcStatus.Unavailable, "Connection refused",
            new HttpRequestException("", new SocketException((int)SocketError.ConnectionRefused)));

    /// <summary>Time passes only in waits, and these end at once.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        private long ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ticks += dueTime.Ticks;
            return System.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
