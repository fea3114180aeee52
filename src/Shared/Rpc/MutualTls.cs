using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;

namespace Orchestrator.Shared.Rpc;

/// <summary>The server is not the expected node. The message is a sentence for the operator.</summary>
public sealed class PeerRefusedException(string message) : AuthenticationException(message);

/// <summary>The node that a client expects to reach.</summary>
/// <param name="Role">The role that the server's certificate must have; null: any.</param>
/// <param name="Node">The node that the server's certificate must name; null: any.</param>
public sealed record PeerExpectation(NodeRole? Role, NodeId? Node = null)
{
    public static PeerExpectation AnyManager { get; } = new(NodeRole.Manager);

    public static PeerExpectation AnyNode { get; } = new(Role: null);
}

/// <summary>TLS between nodes. Only version 1.3, credentials are read at each handshake, and sessions are never resumed.</summary>
public static class MutualTls
{
    /// <summary>The protocol of gRPC.</summary>
    public static SslApplicationProtocol Http2 => SslApplicationProtocol.Http2;

    /// <summary>The protocol of the Engine API between managers and nodes.</summary>
    public static SslApplicationProtocol Http11 => SslApplicationProtocol.Http11;

    /// <summary>Connects with this node's certificate, and only to the expected node.</summary>
    /// <exception cref="PeerRefusedException">Thrown when connecting: another node answers.</exception>
    public static RpcConnect Client(
        RpcConnect transport, CredentialHolder box, TimeProvider time, PeerExpectation expected,
        SslApplicationProtocol? protocol = null) => stop =>
    {
        var own = box.Current;
        return HandshakeAsync(transport, Client(own, time, expected, protocol ?? Http2), stop);
    };

    /// <summary>The options for one handshake.</summary>
    public static SslClientAuthenticationOptions Client(
        NodeCredentials own, TimeProvider time, PeerExpectation expected, SslApplicationProtocol protocol) => new()
    {
        EnabledSslProtocols = SslProtocols.Tls13,
        AllowTlsResume = false,
        AllowRenegotiation = false,
        TargetHost = "",
        ApplicationProtocols = [protocol],
        ClientCertificateContext = own.Tls,
        CertificateChainPolicy = CertificateTrust.Policy(own.Roots, time.GetUtcNow()),
        RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
            Accept(certificate, chain, own.ClusterId, expected, time.GetUtcNow()),
    };

    /// <summary>Connects without a certificate to a manager whose root certificate matches the join token.</summary>
    public static RpcConnect Joining(RpcConnect transport, X509Certificate2 root, TimeProvider time) => stop => HandshakeAsync(
        transport,
        new()
        {
            EnabledSslProtocols = SslProtocols.Tls13,
            AllowTlsResume = false,
            AllowRenegotiation = false,
            TargetHost = "",
            ApplicationProtocols = [Http2],
            CertificateChainPolicy = CertificateTrust.Policy([root], time.GetUtcNow()),
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                Accept(certificate, chain, clusterId: null, PeerExpectation.AnyManager, time.GetUtcNow()),
        },
        stop);

    /// <summary>
    /// Connects without checking the server's certificate. Use it only to fetch the roots, which are then compared with the join token's
    /// digest before anything secret is sent.
    /// </summary>
    public static RpcConnect Unverified(RpcConnect transport) => stop => HandshakeAsync(
        transport,
        new()
        {
            EnabledSslProtocols = SslProtocols.Tls13,
            AllowTlsResume = false,
            AllowRenegotiation = false,
            TargetHost = "",
            ApplicationProtocols = [Http2],
            CertificateChainPolicy = CertificateTrust.Policy([], DateTimeOffset.UnixEpoch),
            RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null,
        },
        stop);

    /// <summary>
    /// The server's side. Every handshake uses the credentials of that moment. A client may come without a certificate, as a joining host
    /// does. A client with an invalid certificate gets through the handshake, because a TLS alert cannot carry an error message; then every
    /// call over the connection is refused with <see cref="IPeerFeature.Refusal"/>.
    /// </summary>
    public static void Server(ListenOptions endpoint, CredentialHolder box, TimeProvider time, ILogger log) =>
        endpoint.UseTls(() => Handshake(box.Current, time, log, endpoint.IPEndPoint?.ToString() ?? ""), time, log);

    /// <summary>The server's side of a connection without HTTP. Only a node of this cluster gets through.</summary>
    /// <exception cref="AuthenticationException">The client is no such node.</exception>
    public static async Task<(Stream Stream, NodeId Node)> AcceptNodeAsync(
        Stream connection, NodeCredentials own, TimeProvider time, CancellationToken stop)
    {
        var (tls, peer) = (new SslStream(connection), new Peer(NullLogger.Instance, endpoint: ""));
        try
        {
            await tls.AuthenticateAsServerAsync(ServerOptions(own, time, peer), stop);
            return (tls, peer.Identity?.NodeId ?? throw new AuthenticationException(peer.Refusal ?? "the client has no certificate"));
        }
        catch
        {
            await tls.DisposeAsync();
            throw;
        }
    }

    private static TlsHandshake Handshake(NodeCredentials own, TimeProvider time, ILogger log, string endpoint)
    {
        var peer = new Peer(log, endpoint);
        return new(ServerOptions(own, time, peer), () => peer);
    }

    private static SslServerAuthenticationOptions ServerOptions(NodeCredentials own, TimeProvider time, Peer peer) => new()
    {
        EnabledSslProtocols = SslProtocols.Tls13,
        AllowTlsResume = false,
        AllowRenegotiation = false,
        ApplicationProtocols = [Http2, Http11],
        ServerCertificateContext = own.Tls,
        ClientCertificateRequired = true, // asks for a certificate, but also accepts a client without one
        CertificateChainPolicy = CertificateTrust.Policy(own.Roots, time.GetUtcNow()),
        RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
            peer.Verify(certificate, chain, own.ClusterId, time.GetUtcNow()),
    };

    private static bool Accept(
        X509Certificate? certificate, X509Chain? chain, string? clusterId, PeerExpectation expected, DateTimeOffset now)
    {
        if (certificate is not X509Certificate2 presented || chain is null)
            throw new PeerRefusedException("the server at this address has no certificate: it is not a node of a cluster");
        var verdict = CertificateTrust.Verify(presented, chain, clusterId, now);
        if (verdict.Identity is not { } identity)
            throw new PeerRefusedException($"the server at this address is refused: {verdict.Refusal}");
        if (expected.Role is { } role && identity.Role != role)
            throw new PeerRefusedException($"the server at this address is node {identity.NodeId}, which is a {identity.Role.ToString().ToLowerInvariant()}, not a {role.ToString().ToLowerInvariant()}");
        if (expected.Node is { } node && identity.NodeId != node)
            throw new PeerRefusedException($"the server at this address is node {identity.NodeId}, not node {node}: the address has moved");
        return true;
    }

    private static async ValueTask<Stream> HandshakeAsync(
        RpcConnect transport, SslClientAuthenticationOptions options, CancellationToken stop)
    {
        var connection = new HandshakeStream(await transport(stop));
        var tls = new SslStream(connection, leaveInnerStreamOpen: false);
        try
        {
            await connection.AuthenticateAsync(tls, options, stop);
            return tls;
        }
        catch
        {
            await tls.DisposeAsync();
            throw;
        }
    }

    private sealed class Peer(ILogger log, string endpoint) : IPeerFeature
    {
        public PeerIdentity? Identity { get; private set; }

        public string? Refusal { get; private set; }

        /// <summary>Stores the verdict. The handshake continues if there is a verdict, or no certificate to check.</summary>
        internal bool Verify(X509Certificate? certificate, X509Chain? chain, string clusterId, DateTimeOffset now)
        {
            if (certificate is not X509Certificate2 presented || chain is null)
                return certificate is null;
            var verdict = CertificateTrust.Verify(presented, chain, clusterId, now);
            (Identity, Refusal) = (verdict.Identity, verdict.Refusal);
            if (Refusal is not null)
                log.PeerRefused(endpoint, Refusal);
            return Identity is not null || Refusal is not null;
        }
    }
}
