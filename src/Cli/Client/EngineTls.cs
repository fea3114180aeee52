using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Cli.Client;

/// <summary>
/// Connects to a daemon over TCP with TLS. The client presents a certificate, and checks that the daemon's certificate is for the
/// address.
/// </summary>
internal sealed class EngineTls(EngineTcp to, string url, TimeProvider time)
{
    private readonly Lock guard = new();
    private TlsCertificates? own;

    /// <summary>The timeout for connecting, including the TLS handshake. After it the daemon counts as unreachable.</summary>
    private TimeSpan ConnectTimeout => TimeSpan.FromSeconds(to.Pin is null ? 15 : 5); // a token has further managers to try

    /// <exception cref="EngineUnreachableException">The certificate files are not valid, or the server is not the expected
    /// daemon.</exception>
    /// <exception cref="SocketException">No daemon listens there.</exception>
    internal async Task<DaemonConnection> DialAsync(CancellationToken stop)
    {
        var ownCertificate = to is { Pin: null, IsPlain: false } ? Own() : null;
        using var deadline = new Deadline(ConnectTimeout, time, stop);
        Socket? socket = null;
        SslStream? tls = null;
        try
        {
            socket = await TcpDialer.ConnectAsync(to.Host, to.Port, deadline.Token);
            KeepAlive(socket);
            if (to.IsPlain)
                return new SocketConnection(socket, new NetworkStream(socket, ownsSocket: true));
            tls = new SslStream(new NetworkStream(socket, ownsSocket: true), leaveInnerStreamOpen: false);
            await tls.AuthenticateAsClientAsync(Options(ownCertificate), deadline.Token);
            return new SocketConnection(socket, new HalfCloseTlsStream(tls));
        }
        catch (Exception failure)
        {
            if (tls is not null)
                await tls.DisposeAsync();
            socket?.Dispose();
            if (failure is OperationCanceledException && !stop.IsCancellationRequested)
                throw new EngineUnreachableException(
                    $"the daemon at {url} did not answer within {ConnectTimeout.TotalSeconds:0} seconds", failure);
            if (failure is AuthenticationException or IOException)
                throw new EngineUnreachableException($"no TLS connection to {url}; is it a daemon started with --tlsverify? {(failure.InnerException ?? failure).Message}", failure);
            throw;
        }
    }

    /// <summary>The reason why the daemon's certificate is not accepted; null if it is.</summary>
    internal static string? CertificateError(
        X509Certificate2 presented, X509Chain chain, string host, string authorityFile, DateTimeOffset now)
    {
        var faults = chain.ChainStatus.Select(s => s.Status).Aggregate(X509ChainStatusFlags.NoError, static (all, one) => all | one);
        const X509ChainStatusFlags explained = X509ChainStatusFlags.NotTimeValid | X509ChainStatusFlags.NotValidForUsage;
        if ((faults & ~explained) != X509ChainStatusFlags.NoError)
            return $"its certificate '{presented.Subject}' was not issued by the CA in {authorityFile} ({faults}): check the daemon's address and the CA file ({TlsFiles.AuthorityFlag})";
        if (now >= new DateTimeOffset(presented.NotAfter))
            return $"its certificate '{presented.Subject}' expired at {presented.NotAfter.ToUniversalTime():u}: the daemon needs a new one";
        if (now < new DateTimeOffset(presented.NotBefore))
            return $"its certificate '{presented.Subject}' is valid from {presented.NotBefore.ToUniversalTime():u}, but here it is {now.UtcDateTime:u}: check the clocks of both hosts";
        if ((faults & X509ChainStatusFlags.NotValidForUsage) != X509ChainStatusFlags.NoError)
            return $"its certificate '{presented.Subject}' is not for servers: its extended key usage must include serverAuth";
        if (faults != X509ChainStatusFlags.NoError)
            return $"a CA certificate above '{presented.Subject}' has expired or is not valid yet";
        if (presented.MatchesHostname(host, allowWildcards: true, allowCommonName: false))
            return null;
        var names = Names(presented);
        return names.Count == 0
            ? $"its certificate '{presented.Subject}' has no host name: its subjectAltName must include {host}"
            : $"its certificate is for {string.Join(", ", names)}, not for {host}: connect to one of these names, or issue a certificate for {host}";
    }

    private static void KeepAlive(Socket socket)
    {
        try
        {
            TcpKeepAlive.ForClients.Apply(socket);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ProtocolOption)
        {
            // Windows Server 2016 and Wine have no options for the times, so the system's times apply.
        }
    }

    private static List<string> Names(X509Certificate2 certificate) =>
        [.. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(e => e.EnumerateDnsNames().Concat(e.EnumerateIPAddresses().Select(a => a.ToString())))];

    private SslClientAuthenticationOptions Options(TlsCertificates? own) => new()
    {
        EnabledSslProtocols = PortableTls.Protocols,
        AllowTlsResume = OperatingSystem.IsWindows(), // Wine cannot switch it off, and the daemon resumes no session
        AllowRenegotiation = false,
        TargetHost = to.Host,
        ApplicationProtocols = [MutualTls.Http11],
        ClientCertificateContext = own?.Own,
        CertificateChainPolicy = CertificateTrust.Policy(own?.Authorities ?? [], time.GetUtcNow()),
        RemoteCertificateValidationCallback = (_, certificate, chain, _) => Accept(certificate, chain),
    };

    private bool Accept(X509Certificate? certificate, X509Chain? chain)
    {
        if (certificate is not X509Certificate2 presented || chain is null)
            return false;
        if (to.Pin is { } pin)
        {
            return UserToken.PinOf(presented.PublicKey.ExportSubjectPublicKeyInfo()) == pin ? true : throw new EngineUnreachableException(
                $"the server at {url} is not a manager of the token's cluster, so the token was not sent: check the address");
        }

        return CertificateError(presented, chain, to.Host, to.Files.Authority, time.GetUtcNow()) is not { } refusal
            ? true
            : throw new EngineUnreachableException($"the daemon at {url} cannot be verified: {refusal}");
    }

    private TlsCertificates Own()
    {
        lock (guard)
        {
            if (own is not null)
                return own;
            var problems = new List<Problem>();
            return own = to.Files.Read(problems, time.GetUtcNow()) ?? throw new EngineUnreachableException(
                $"{url} needs a client certificate and the daemon's CA:\n{string.Join('\n', problems.Select(p => $"  {p}"))}\n"
                + "Specify the files with these flags, or set DOCKER_CERT_PATH to a folder with ca.pem, cert.pem and key.pem.");
        }
    }
}
