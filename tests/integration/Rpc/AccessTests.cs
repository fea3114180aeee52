using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Tests.Integration.Rpc;

/// <summary>Access control over mutual TLS, and the errors that refused callers get.</summary>
[Trait("Unprivileged", "true")]
public sealed partial class AccessTests
{
    private static readonly RpcMethod<EchoMessage, EchoMessage> Public = Method("Public");
    private static readonly RpcMethod<EchoMessage, EchoMessage> Members = Method("Members");
    private static readonly RpcMethod<EchoMessage, EchoMessage> Managers = Method("Managers");
    private static readonly RpcMethod<EchoMessage, EchoMessage> Stream = Method("Stream") with { Kind = RpcKind.Duplex };

    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private readonly CertificateAuthority authority = CertificateAuthority.Create(Now.AddDays(-200));
    private readonly HashSet<string> removed = [];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_caller_has_the_identity_of_its_certificate()
    {
        await using var host = await StartAsync();
        using var manager = host.Channel(Node("m2", NodeRole.Manager));
        using var worker = host.Channel(Node("w1", NodeRole.Worker));

        Assert.Equal("m2 Manager cluster", await CallAsync(manager, Managers));
        Assert.Equal("w1 Worker cluster", await CallAsync(worker, Members));
        Assert.Equal("w1 Worker cluster", await CallAsync(worker, Public));
    }

    [Fact]
    public async Task Without_a_certificate_only_public_methods_are_served()
    {
        await using var host = await StartAsync();
        using var anonymous = new RpcChannel(new() { Connect = MutualTls.Unverified(host.Transport) });

        Assert.Equal("nobody", await CallAsync(anonymous, Public));
        await RefusedAsync(anonymous, Members, RpcStatus.Unauthenticated,
            "/test.Access/Members is only for nodes of this cluster, but the caller has no certificate: join the cluster first");
        await RefusedAsync(anonymous, Managers, RpcStatus.Unauthenticated, "the caller has no certificate");
    }

    [Fact]
    public async Task A_worker_cannot_call_methods_for_managers()
    {
        await using var host = await StartAsync();
        using var worker = host.Channel(Node("w1", NodeRole.Worker));

        await RefusedAsync(worker, Managers, RpcStatus.PermissionDenied,
            "/test.Access/Managers is only for managers, but node w1 has a worker's certificate");
    }

    [Fact]
    public async Task A_certificate_of_another_cluster_is_refused_with_that_reason_in_every_call()
    {
        await using var host = await StartAsync();
        var foreign = CertificateAuthority.Create(Now.AddDays(-200));
        using var other = host.InsecureChannel(Credentials(foreign, "x1", NodeRole.Manager, "elsewhere"));

        foreach (var method in new[] { Public, Members, Managers })
            await RefusedAsync(other, method, RpcStatus.Unauthenticated,
                "the certificate of node x1 belongs to cluster elsewhere, and this is cluster cluster");
    }

    [Fact]
    public async Task A_certificate_of_a_forged_CA_is_refused_by_its_key()
    {
        await using var host = await StartAsync();
        var forged = CertificateAuthority.Create(Now.AddDays(-200));
        using var forger = host.InsecureChannel(Credentials(forged, "m1", NodeRole.Manager, "cluster"));

        await RefusedAsync(forger, Managers, RpcStatus.Unauthenticated,
            "the certificate of node m1 names this cluster, but was not issued by a CA that the cluster trusts");
    }

    [Fact]
    public async Task A_forged_manager_is_refused_by_its_caller()
    {
        var forged = CertificateAuthority.Create(Now.AddDays(-200));
        await using var host = await StartAsync(Credentials(forged, "m1", NodeRole.Manager, "cluster"));
        using var worker = host.Channel(Node("w1", NodeRole.Worker));

        await RefusedAsync(worker, Public, RpcStatus.Unavailable,
            "the server at this address is refused: the certificate of node m1 names this cluster, but was not issued by");
    }

    [Fact]
    public async Task A_worker_is_not_taken_for_a_manager_and_one_node_not_for_another()
    {
        await using var host = await StartAsync(Node("w9", NodeRole.Worker));
        using var asManager = host.Channel(Node("w1", NodeRole.Worker));
        using var asOther = host.Channel(Node("w1", NodeRole.Worker), new PeerExpectation(null, new NodeId("w8")));
        using var asItself = host.Channel(Node("w1", NodeRole.Worker), new PeerExpectation(null, new NodeId("w9")));

        await RefusedAsync(
            asManager, Public, RpcStatus.Unavailable, "the server at this address is node w9, which is a worker, not a manager");
        await RefusedAsync(asOther, Public, RpcStatus.Unavailable, "the server at this address is node w9, not node w8");
        Assert.Equal("w1 Worker cluster", await CallAsync(asItself, Public));
    }

    [Fact]
    public async Task An_expired_certificate_is_refused_with_its_expiry_time()
    {
        await using var host = await StartAsync();
        using var late = host.Channel(Node("w1", NodeRole.Worker, Now.AddDays(-100)));

        await RefusedAsync(
            late, Members, RpcStatus.Unauthenticated, $"the certificate of node w1 expired at {Now.AddDays(-10).UtcDateTime:u}");
    }

    [Fact]
    public async Task A_removed_node_is_refused_and_its_open_stream_ends()
    {
        await using var host = await StartAsync();
        using var worker = host.Channel(Node("w1", NodeRole.Worker));
        var turn = new SemaphoreSlim(0);
        var responses = worker.DuplexAsync(Stream, Messages(turn), stop: Stop).GetAsyncEnumerator(Stop);
        turn.Release();
        Assert.True(await responses.MoveNextAsync());

        removed.Add("w1");
        turn.Release();

        var ended = await Assert.ThrowsAsync<RpcException>(async () => await responses.MoveNextAsync());
        Assert.Equal((RpcStatus.PermissionDenied, "node w1 was removed"), (ended.Status, ended.Detail));
        await responses.DisposeAsync();
        await RefusedAsync(worker, Members, RpcStatus.PermissionDenied, "node w1 was removed");
        Assert.Equal("w1 Worker cluster", await CallAsync(worker, Public));
    }

    [Fact]
    public async Task Only_TLS_1_3_is_spoken()
    {
        await using var host = await StartAsync();
        using var tls = new SslStream(await host.Transport(Stop));

        await Assert.ThrowsAnyAsync<Exception>(() => tls.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = "",
                EnabledSslProtocols = SslProtocols.Tls12,
                RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
            },
            Stop));
    }

    [Fact]
    public async Task During_a_rotation_nodes_of_both_roots_call_each_other()
    {
        var next = CertificateAuthority.Create(Now);
        var cross = authority.CrossSign(next.Root, Now).ExportCertificatePem() + "\n";
        var both = next.CertificatePem + "\n" + authority.CertificatePem + "\n";
        var renewed = Credentials(next, "m1", NodeRole.Manager, "cluster", rootsPem: both, between: cross);
        await using var host = await StartAsync(renewed);

        using var former = host.Channel(Node("w1", NodeRole.Worker)); // trusts the former root alone
        using var after = host.Channel(Credentials(next, "w2", NodeRole.Worker, "cluster", rootsPem: both, between: cross));
        Assert.Equal("w1 Worker cluster", await CallAsync(former, Members));
        Assert.Equal("w2 Worker cluster", await CallAsync(after, Members));

        await using var late = await StartAsync(); // a manager that has not heard of the rotation yet
        using var early = late.Channel(Credentials(next, "w3", NodeRole.Worker, "cluster", rootsPem: both, between: cross));
        Assert.Equal("w3 Worker cluster", await CallAsync(early, Members));
    }

    private static RpcMethod<EchoMessage, EchoMessage> Method(string name) =>
        new(RpcKind.Unary, "test.Access", name, new JsonCodec<EchoMessage>(EchoJson.EchoMessage),
            new JsonCodec<EchoMessage>(EchoJson.EchoMessage));

    private static async IAsyncEnumerable<EchoMessage> Messages(
        SemaphoreSlim turn, [EnumeratorCancellation] CancellationToken stop = default)
    {
        for (var i = 0; i < 2; i++)
        {
            await turn.WaitAsync(stop);
            yield return new("", i);
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
    }

    private static async Task<string> CallAsync(RpcChannel channel, RpcMethod<EchoMessage, EchoMessage> method) =>
        (await channel.CallAsync(method, new EchoMessage("", 0), stop: Stop)).Text;

    private static async Task RefusedAsync(
        RpcChannel channel, RpcMethod<EchoMessage, EchoMessage> method, RpcStatus status, string sentence)
    {
        var refusal = await Assert.ThrowsAsync<RpcException>(() => CallAsync(channel, method));
        Assert.Contains(sentence, refusal.Detail, StringComparison.Ordinal);
        Assert.Equal(status, refusal.Status);
    }

    private static NodeCredentials Credentials(
        CertificateAuthority issuer, string name, NodeRole role, string cluster, DateTimeOffset? at = null, string? rootsPem = null,
        string between = "")
    {
        using var request = SigningRequest.Create();
        using var certificate = issuer.Issue(request.Der, new(new(name), role, cluster), at ?? Now, TimeSpan.FromDays(90));
        return NodeCredentials.Take(
            certificate.ExportCertificatePem() + "\n" + between, rootsPem ?? issuer.CertificatePem, request.Key, at ?? Now);
    }

    private static string Describe(PeerIdentity? peer) => peer is null ? "nobody" : $"{peer.NodeId} {peer.Role} {peer.ClusterId}";

    private NodeCredentials Node(string name, NodeRole role, DateTimeOffset? at = null) =>
        Credentials(authority, name, role, "cluster", at);

    private Task<SecureHost> StartAsync(NodeCredentials? own = null)
    {
        var server = new RpcServer(TimeProvider.System, NullLogger.Instance)
        {
            Gate = (peer, _) => removed.Contains(peer.NodeId.Value) ? $"node {peer.NodeId} was removed" : null,
        };
        server
            .MapUnary(Public, RpcAccess.Anyone, (_, call) => Task.FromResult(new EchoMessage(Describe(call.Peer), 0)))
            .MapUnary(Members, RpcAccess.Node, (_, call) => Task.FromResult(new EchoMessage(Describe(call.Peer), 0)))
            .MapUnary(Managers, RpcAccess.Manager, (_, call) => Task.FromResult(new EchoMessage(Describe(call.Peer), 0)))
            .MapDuplex(Stream, RpcAccess.Node, (messages, _) => messages);
        return SecureHost.StartAsync(new CredentialHolder(own ?? Node("m1", NodeRole.Manager)), server);
    }
}
