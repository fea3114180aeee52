using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Gossip;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Tests.Integration.Rpc;

namespace Orchestrator.Tests.Integration.Gossip;

/// <summary>Actor systems that find each other over cluster ports on loopback.</summary>
[Trait("Unprivileged", "true")]
public sealed class AkkaGossipTests
{
    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private readonly CertificateAuthority authority = CertificateAuthority.Create(Now);
    private readonly Dictionary<NodeId, SecureHost> hosts = [];

    /// <summary>The manager that can dial nobody.</summary>
    private volatile string? mute;

    [Fact]
    public async Task Managers_see_each_other_come_die_come_back_and_go()
    {
        await using var one = await StartAsync("m1");
        await using var two = await StartAsync("m2");
        await using var three = await StartAsync("m3");
        // It has joined no cluster yet.
        Assert.Equal(JoinResult.None, await two.Gossip.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        one.Gossip.Bootstrap();
        await SeesAsync(one, "m1 Reachable");
        Assert.Equal(JoinResult.Other, await two.Gossip.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        Assert.Equal(JoinResult.Other, await three.Gossip.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        foreach (var each in new[] { one, two, three })
            await SeesAsync(each, "m1 Reachable, m2 Reachable, m3 Reachable");

        // Dead without a word, and back while another one is away: nobody has to be given up first.
        await hosts[three.Name.Node].DisposeAsync();
        await three.Gossip.DisposeAsync();
        await SeesAsync(one, "m1 Reachable, m2 Reachable, m3 Unreachable");
        await hosts[two.Name.Node].DisposeAsync();
        await two.Gossip.DisposeAsync();
        await SeesAsync(one, "m1 Reachable, m2 Unreachable, m3 Unreachable");
        await using var again = await StartAsync("m3");
        Assert.Equal(JoinResult.Other, await again.Gossip.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        await SeesAsync(one, "m1 Reachable, m2 Unreachable, m3 Reachable");
        await SeesAsync(again, "m1 Reachable, m2 Unreachable, m3 Reachable");
        Assert.All(one.Gossip.Incarnations, l => Assert.Equal("0.11.0", l.Release));

        one.Gossip.Down(three.Name);
        one.Gossip.Down(two.Name);
        await SeesAsync(one, "m1 Reachable, m3 Reachable");
        again.Gossip.Leave();
        await SeesAsync(one, "m1 Reachable");
        Assert.Equal("the other managers consider this one gone",
            await again.Gossip.Ended.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_manager_learns_that_the_others_never_heard_of_it()
    {
        await using var one = await StartAsync("m1");
        await using var two = await StartAsync("m2");
        one.Gossip.Bootstrap();
        await SeesAsync(one, "m1 Reachable");
        Assert.Equal(JoinResult.Other, await two.Gossip.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        await SeesAsync(one, "m1 Reachable, m2 Reachable");
        await SeesAsync(two, "m1 Reachable, m2 Reachable");
        Assert.Equal(JoinResult.Same, await two.Gossip.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));

        // The manager that lets the third one join cannot reach the first one any more, and dies.
        mute = "m1";
        await hosts[one.Name.Node].DisposeAsync();
        await using var three = await StartAsync("m3");
        Assert.Equal(JoinResult.Other, await three.Gossip.JoinAsync(two.Name.Node, TestContext.Current.CancellationToken));
        await Shell.EventuallyAsync("m3 joined", () => Task.FromResult(three.Gossip.Incarnations), incarnations =>
            incarnations.Any(l => l.Incarnation == three.Name));
        await hosts[two.Name.Node].DisposeAsync();
        await two.Gossip.DisposeAsync();
        hosts[one.Name.Node] = await ServeAsync("m1", one.Calls);

        Assert.DoesNotContain(one.Gossip.Incarnations, l => l.Incarnation == three.Name);
        Assert.Contains(three.Gossip.Incarnations, l => l.Incarnation == one.Name);
        Assert.Equal(JoinResult.Other, await three.Gossip.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        await hosts[one.Name.Node].DisposeAsync();
    }

    [Fact]
    public async Task A_peer_that_claims_another_managers_name_is_refused()
    {
        await using var one = await StartAsync("m1");
        one.Gossip.Bootstrap();
        await SeesAsync(one, "m1 Reachable");
        var calls = new GossipCalls(_ => ChannelOptions(one.Name.Node, Credentials("m2")));
        var refused = await Assert.ThrowsAsync<RpcException>(
            () => calls.AskAsync(new(new("m3"), 1), one.Name.Node, TestContext.Current.CancellationToken));
        Assert.Equal((RpcStatus.PermissionDenied, "node m2 cannot speak as m3.1"), (refused.Status, refused.Detail));

        // A whole actor system that does so is taken in by nobody.
        await using var liar = await StartAsync("m2", new(new("m3"), 1));
        Assert.Equal(JoinResult.None, await liar.Gossip.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        await SeesAsync(one, "m1 Reachable");
    }

    private static Task SeesAsync(Manager manager, string expected) => Shell.EventuallyAsync(
        $"{manager.Name.Node} seeing {expected}",
        () => Task.FromResult(string.Join(", ", GossipPlan.MemberStatuses(manager.Gossip.Incarnations).Select(s => $"{s.Node} {s.State}"))), s =>
            s == expected);

    private async Task<Manager> StartAsync(string node, Incarnation? claims = null)
    {
        var credentials = Credentials(node);
        var calls = new GossipCalls(other => node != mute && hosts.ContainsKey(other) ? ChannelOptions(other, credentials) : null);
        hosts[new(node)] = await ServeAsync(node, calls);
        var incarnation = claims ?? new Incarnation(new(node), TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());
        return new(
            incarnation, new AkkaGossip(incarnation, "0.11.0", calls, TimeProvider.System, NullLogger.Instance), hosts[new(node)], calls);
    }

    private async Task<SecureHost> ServeAsync(string node, GossipCalls calls)
    {
        var server = new RpcServer(TimeProvider.System, NullLogger.Instance);
        GossipCalls.Map(server, () => calls);
        return await SecureHost.StartAsync(new(Credentials(node)), server);
    }

    private RpcChannelOptions ChannelOptions(NodeId node, NodeCredentials own) => new()
    {
        Connect = MutualTls.Client(hosts[node].Transport, new CredentialHolder(own), TimeProvider.System, new(NodeRole.Manager, node)),
    };

    private NodeCredentials Credentials(string name)
    {
        using var request = SigningRequest.Create();
        using var certificate = authority.Issue(request.Der, new(new(name), NodeRole.Manager, "cluster"), Now, TimeSpan.FromDays(1));
        return NodeCredentials.Take(certificate.ExportCertificatePem(), authority.CertificatePem, request.Key, Now);
    }

    private sealed record Manager(Incarnation Name, AkkaGossip Gossip, SecureHost Host, GossipCalls Calls) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await Gossip.DisposeAsync();
            await Host.DisposeAsync();
        }
    }
}
