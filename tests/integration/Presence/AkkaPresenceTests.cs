using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Manager.Presence;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Tests.Integration.Fixtures;
using Orchestrator.Tests.Integration.Rpc;

namespace Orchestrator.Tests.Integration.Presence;

/// <summary>Actor systems that find each other over cluster ports on loopback.</summary>
public sealed class AkkaPresenceTests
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
        Assert.Equal(CircleAnswer.None, await two.Life.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        one.Life.Found();
        await SeesAsync(one, "m1 Reachable");
        Assert.Equal(CircleAnswer.Other, await two.Life.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        Assert.Equal(CircleAnswer.Other, await three.Life.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        foreach (var each in new[] { one, two, three })
            await SeesAsync(each, "m1 Reachable, m2 Reachable, m3 Reachable");

        // Dead without a word, and back while another one is away: nobody has to be given up first.
        await hosts[three.Name.Node].DisposeAsync();
        await three.Life.DisposeAsync();
        await SeesAsync(one, "m1 Reachable, m2 Reachable, m3 Unreachable");
        await hosts[two.Name.Node].DisposeAsync();
        await two.Life.DisposeAsync();
        await SeesAsync(one, "m1 Reachable, m2 Unreachable, m3 Unreachable");
        await using var again = await StartAsync("m3");
        Assert.Equal(CircleAnswer.Other, await again.Life.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        await SeesAsync(one, "m1 Reachable, m2 Unreachable, m3 Reachable");
        await SeesAsync(again, "m1 Reachable, m2 Unreachable, m3 Reachable");
        Assert.All(one.Life.Lives, l => Assert.Equal("0.11.0", l.Release));

        one.Life.Dismiss(three.Name);
        one.Life.Dismiss(two.Name);
        await SeesAsync(one, "m1 Reachable, m3 Reachable");
        again.Life.Leave();
        await SeesAsync(one, "m1 Reachable");
        Assert.Equal("the other managers consider this one gone",
            await again.Life.Ended.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_manager_learns_that_the_others_never_heard_of_it()
    {
        await using var one = await StartAsync("m1");
        await using var two = await StartAsync("m2");
        one.Life.Found();
        await SeesAsync(one, "m1 Reachable");
        Assert.Equal(CircleAnswer.Other, await two.Life.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        await SeesAsync(one, "m1 Reachable, m2 Reachable");
        await SeesAsync(two, "m1 Reachable, m2 Reachable");
        Assert.Equal(CircleAnswer.Same, await two.Life.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));

        // The manager that lets the third one join cannot reach the first one any more, and dies.
        mute = "m1";
        await hosts[one.Name.Node].DisposeAsync();
        await using var three = await StartAsync("m3");
        Assert.Equal(CircleAnswer.Other, await three.Life.JoinAsync(two.Name.Node, TestContext.Current.CancellationToken));
        await Shell.EventuallyAsync("m3 joined", () => Task.FromResult(three.Life.Lives), lives => lives.Any(l => l.Life == three.Name));
        await hosts[two.Name.Node].DisposeAsync();
        await two.Life.DisposeAsync();
        hosts[one.Name.Node] = await ServeAsync("m1", one.Calls);

        Assert.DoesNotContain(one.Life.Lives, l => l.Life == three.Name);
        Assert.Contains(three.Life.Lives, l => l.Life == one.Name);
        Assert.Equal(CircleAnswer.Other, await three.Life.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        await hosts[one.Name.Node].DisposeAsync();
    }

    [Fact]
    public async Task Who_claims_another_managers_name_is_refused()
    {
        await using var one = await StartAsync("m1");
        one.Life.Found();
        await SeesAsync(one, "m1 Reachable");
        var calls = new PresenceCalls(_ => Reach(one.Name.Node, Credentials("m2")));
        var refused = await Assert.ThrowsAsync<RpcException>(
            () => calls.AskAsync(new(new("m3"), 1), one.Name.Node, TestContext.Current.CancellationToken));
        Assert.Equal((RpcStatus.PermissionDenied, "node m2 cannot speak as m3.1"), (refused.Status, refused.Detail));

        // A whole actor system that does so is taken in by nobody.
        await using var liar = await StartAsync("m2", new(new("m3"), 1));
        Assert.Equal(CircleAnswer.None, await liar.Life.JoinAsync(one.Name.Node, TestContext.Current.CancellationToken));
        await SeesAsync(one, "m1 Reachable");
    }

    private static Task SeesAsync(Manager manager, string expected) => Shell.EventuallyAsync(
        $"{manager.Name.Node} seeing {expected}",
        () => Task.FromResult(string.Join(", ", PresencePlan.Sights(manager.Life.Lives).Select(s => $"{s.Node} {s.State}"))), s =>
            s == expected);

    private async Task<Manager> StartAsync(string node, ManagerLife? claims = null)
    {
        var credentials = Credentials(node);
        var calls = new PresenceCalls(other => node != mute && hosts.ContainsKey(other) ? Reach(other, credentials) : null);
        hosts[new(node)] = await ServeAsync(node, calls);
        var life = claims ?? new ManagerLife(new(node), TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());
        return new(life, new AkkaPresence(life, "0.11.0", calls, TimeProvider.System, NullLogger.Instance), hosts[new(node)], calls);
    }

    private async Task<SecureHost> ServeAsync(string node, PresenceCalls calls)
    {
        var server = new RpcServer(TimeProvider.System, NullLogger.Instance);
        PresenceCalls.Map(server, () => calls);
        return await SecureHost.StartAsync(new(Credentials(node)), server);
    }

    private RpcChannelOptions Reach(NodeId node, NodeCredentials own) => new()
    {
        Connect = MutualTls.Client(hosts[node].Transport, new CredentialBox(own), TimeProvider.System, new(NodeRole.Manager, node)),
    };

    private NodeCredentials Credentials(string name)
    {
        using var request = SigningRequest.Create();
        using var certificate = authority.Issue(request.Der, new(new(name), NodeRole.Manager, "cluster"), Now, TimeSpan.FromDays(1));
        return NodeCredentials.Take(certificate.ExportCertificatePem(), authority.CertificatePem, request.Key, Now);
    }

    private sealed record Manager(ManagerLife Name, AkkaPresence Life, SecureHost Host, PresenceCalls Calls) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await Life.DisposeAsync();
            await Host.DisposeAsync();
        }
    }
}
