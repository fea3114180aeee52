using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon;

/// <summary>
/// The Engine API over TCP: TLS only, for clients with a certificate from the operator's CA. A client with no certificate, or an
/// invalid one, still completes the handshake, because a TLS alert can't carry an error message. Every call of such a client gets an error
/// that explains the problem.
/// </summary>
internal sealed class ApiTls(ApiCertificates certificates, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan FirstByte = TimeSpan.FromSeconds(10);

    internal void Secure(ListenOptions endpoint)
    {
        endpoint.Use(next => async connection =>
        {
            if (connection.Features.Get<IConnectionSocketFeature>()?.Socket is { } socket)
                TcpKeepAlive.ForClients.Apply(socket);
            if (!await RefusedPlainAsync(connection))
                await next(connection);
        });
        endpoint.UseTls(() => Handshake(endpoint.IPEndPoint?.ToString() ?? ""), time, log);
    }

    /// <summary>Refuses the calls of clients without a valid certificate. Clients on unix sockets need none.</summary>
    internal static RequestDelegate Guard(RequestDelegate next) => async http =>
    {
        if (http.Features.Get<IPeerFeature>()?.Refusal is not { } refusal)
        {
            await next(http);
            return;
        }

        http.Response.Headers.Connection = "close";
        await ErrorResponse.WriteAsync(http, StatusCodes.Status403Forbidden, refusal);
    };

    /// <summary>
    /// Sends an error to a client that uses HTTP without TLS. Otherwise it would only see a broken connection. False if the client uses
    /// TLS.
    /// </summary>
    private async Task<bool> RefusedPlainAsync(ConnectionContext connection)
    {
        using var timeout = new CancellationTokenSource(FirstByte, time);
        var input = connection.Transport.Input;
        try
        {
            var read = await input.ReadAsync(timeout.Token);
            // An HTTP method; a TLS handshake begins with byte 22.
            var plain = !read.Buffer.IsEmpty && char.IsAsciiLetterUpper((char)read.Buffer.FirstSpan[0]);
            input.AdvanceTo(plain ? read.Buffer.End : read.Buffer.Start);
            if (!plain)
                return false;
            await connection.Transport.Output.WriteAsync(ErrorResponse.Encode(
                StatusCodes.Status400BadRequest,
                "this port accepts only TLS, and the client used plain HTTP: "
                + "start the client with --tlsverify (or DOCKER_TLS_VERIFY=1) and its certificate"));
            return true;
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            return true; // the client has disconnected or sent nothing
        }
    }

    /// <summary>Verifies a client's certificate. Returns the reason for a refusal; null if it is accepted.</summary>
    /// <param name="own">The daemon's own certificate.</param>
    internal static string? Verify(X509Certificate2 presented, X509Chain chain, X509Certificate2 own, DateTimeOffset now)
    {
        var name = $"the client's certificate '{presented.Subject}'";
        var faults = chain.ChainStatus.Select(s => s.Status).Aggregate(X509ChainStatusFlags.NoError, static (all, one) => all | one);
        const X509ChainStatusFlags explained = X509ChainStatusFlags.NotTimeValid | X509ChainStatusFlags.NotValidForUsage;
        if ((faults & ~explained) != X509ChainStatusFlags.NoError)
            return $"{name} was not issued by a CA that this daemon trusts ({faults}): use a certificate from the CA in the daemon's {TlsFiles.AuthorityFlag}";
        if (now >= new DateTimeOffset(presented.NotAfter))
            return $"{name} expired at {presented.NotAfter.ToUniversalTime():u}: have a new one issued";
        if (now < new DateTimeOffset(presented.NotBefore))
            return $"{name} is valid from {presented.NotBefore.ToUniversalTime():u}, but the daemon's clock shows {now.UtcDateTime:u}: check the clocks of both hosts";
        if (NodeSubject.Read(presented) is { } node)
            return $"{name} belongs to node {node.NodeId}. Nodes may use the cluster port, but the Engine API is for operators";
        if (IsDaemonCertificate(presented, own))
            return $"{name} belongs to a daemon, not to a client: issue one with \"orch system certificates FOLDER --client NAME\"";
        return (faults & X509ChainStatusFlags.NotValidForUsage) != X509ChainStatusFlags.NoError
            ? $"{name} is not for clients: its extended key usage must include clientAuth"
            : faults != X509ChainStatusFlags.NoError ? $"a certificate of the CA that issued {name} has expired or is not valid yet"
            : null;
    }

    /// <summary>
    /// The extended key usage is not enough: a certificate may have none, and releases before 0.11.0 gave daemons that of clients too.
    /// </summary>
    private static bool IsDaemonCertificate(X509Certificate2 presented, X509Certificate2 own) =>
        presented.GetPublicKey().AsSpan().SequenceEqual(own.GetPublicKey())
        || (presented.Subject == $"CN={TlsFiles.DaemonName}" && presented.Extensions.OfType<X509SubjectAlternativeNameExtension>().Any());

    private TlsHandshake Handshake(string endpoint)
    {
        var own = certificates.Current;
        var client = new Client(log, endpoint, own.Own.TargetCertificate);
        return new(
            new SslServerAuthenticationOptions
            {
                EnabledSslProtocols = PortableTls.Protocols,
                CipherSuitesPolicy = PortableTls.CipherSuites,
                AllowTlsResume = false,
                AllowRenegotiation = false,
                ApplicationProtocols = [MutualTls.Http11],
                ServerCertificateContext = own.Own,
                ClientCertificateRequired = true,
                CertificateChainPolicy = CertificateTrust.Policy(own.Authorities, time.GetUtcNow()),
                RemoteCertificateValidationCallback = (_, certificate, chain, _) => client.Verify(certificate, chain, time.GetUtcNow()),
            },
            () => client);
    }

    /// <summary>One client. It is refused until its certificate has been accepted.</summary>
    private sealed class Client(ILogger log, string endpoint, X509Certificate2 own) : IPeerFeature
    {
        public PeerIdentity? Identity => null; // an operator's certificate names no node

        public string? Refusal { get; private set; } =
            "the Engine API over TCP requires a client certificate, and this client sent none: give it one from this daemon's CA with --tlsverify --tlscacert --tlscert --tlskey, or in DOCKER_CERT_PATH";

        /// <summary>Stores the result and lets the handshake go on, whatever it is.</summary>
        internal bool Verify(X509Certificate? certificate, X509Chain? chain, DateTimeOffset now)
        {
            if (certificate is X509Certificate2 presented && chain is not null)
                Refusal = ApiTls.Verify(presented, chain, own, now) is { } reason ? $"bad certificate: {reason}" : null; // as TLS names it
            if (Refusal is not null)
                log.ApiClientRefused(endpoint, Refusal);
            return true;
        }
    }
}
