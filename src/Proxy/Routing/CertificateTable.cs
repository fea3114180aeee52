using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Proxy.Routing;

/// <summary>The certificates by host name. Handshakes read it without a lock.</summary>
internal sealed class CertificateTable
{
    private readonly ConcurrentDictionary<string, PresentedCertificate> hosts = new(StringComparer.Ordinal);
    private PresentedCertificate? selfSigned;

    /// <summary>The last IP address that has got a certificate. Only that of the dashboard does.</summary>
    private volatile string address = "";

    /// <param name="host">Empty for a client that connects to an address, and so names no host (RFC 6066, section 3).</param>
    internal PresentedCertificate? Find(string host) => hosts.GetValueOrDefault(host.Length == 0 ? address : host)
        ?? (HostNames.WildcardFor(host) is { } wildcard ? hosts.GetValueOrDefault(wildcard) : null);

    /// <summary>For a client that names no host with a certificate: the operator's, or else one that signs itself.</summary>
    internal PresentedCertificate FindDefault(DateTimeOffset now) => hosts.GetValueOrDefault(HostNames.Any) ?? (selfSigned ??= Sign(now));

    internal void Apply(HostCertificate change)
    {
        if (change.Chain is null)
            hosts.TryRemove(change.Host, out _);
        else if (hosts.GetValueOrDefault(change.Host)?.Pem != change)
            hosts[change.Host] = new(change);
        if (change.Chain is not null && AddressText.TryRead(change.Host, out _))
            address = change.Host;
    }

    internal IEnumerable<string> FindProblems(DateTimeOffset now) => hosts.Select(host => host.Value.FindProblem(now)).OfType<string>();

    private static PresentedCertificate Sign(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var made = new CertificateRequest("CN=orch default certificate", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(now.AddDays(-1), now.AddYears(10));
        return new(new() { Host = HostNames.Any, Chain = made.ExportCertificatePem(), Key = key.ExportPkcs8PrivateKeyPem() });
    }
}

/// <summary>A certificate that is parsed at its first handshake: OpenSSL's form of it takes ten times the memory of its PEM.</summary>
internal sealed class PresentedCertificate(HostCertificate pem)
{
    private readonly Lock guard = new();
    private SslStreamCertificateContext? context;
    private string? defect;
    private DateTimeOffset notAfter = DateTimeOffset.MaxValue;

    internal HostCertificate Pem => pem;

    internal bool IsDefault => pem.Host == HostNames.Any;

    private string Subject => IsDefault ? "the default certificate" : $"the certificate of {pem.Host}";

    /// <summary>Null: the chain or the key is invalid.</summary>
    internal SslStreamCertificateContext? Load()
    {
        lock (guard)
        {
            if (context is not null || defect is not null)
                return context;
            try
            {
                var leaf = X509Certificate2.CreateFromPem(pem.Chain, pem.Key);
                var chain = new X509Certificate2Collection();
                chain.ImportFromPem(pem.Chain);
                chain.RemoveAt(0);
                notAfter = new(leaf.NotAfter.ToUniversalTime());
                return context = SslStreamCertificateContext.Create(leaf, chain, offline: true);
            }
            catch (Exception invalid) when (invalid is CryptographicException or ArgumentException or NotSupportedException)
            {
                defect = invalid.Message;
                return null;
            }
        }
    }

    /// <summary>An expired certificate is still presented: a client's error then names the cause.</summary>
    internal string? FindProblem(DateTimeOffset now)
    {
        lock (guard)
        {
            return defect is not null ? $"{Subject} cannot be used: {defect}"
                : notAfter < now ? $"{Subject} expired at {notAfter:u}"
                : null;
        }
    }
}
