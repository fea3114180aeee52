using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Orchestrator.Manager.Routes.State.Certificates;

/// <summary>A certificate chain that was checked against its key. Both texts are encoded again, so they hold nothing else.</summary>
internal sealed record CertificateChain
{
    private const int MaxCertificates = 10;

    private CertificateChain()
    {
    }

    /// <summary>PEM, the leaf first.</summary>
    internal required string Chain { get; init; }

    /// <summary>PEM, PKCS #8.</summary>
    internal required string Key { get; init; }

    /// <summary>The leaf's DNS names, in lower case. Clients ignore its common name.</summary>
    internal required IReadOnlyList<string> Names { get; init; }

    internal DateTimeOffset NotBefore { get; init; }
    internal DateTimeOffset NotAfter { get; init; }

    /// <summary>The leaf's identifier for renewal information (RFC 9773, section 4.1); null if it does not name its issuer's key.</summary>
    internal string? RenewalId { get; init; }

    /// <summary>Reads PEM texts, which may be the same one. The certificate that fits the key becomes the leaf.</summary>
    /// <exception cref="InvalidDataException">The message says what is wrong, and repeats nothing of the texts.</exception>
    internal static CertificateChain Parse(string chainPem, string keyPem)
    {
        var all = new X509Certificate2Collection();
        try
        {
            all.ImportFromPem(chainPem);
            if (all.Count is 0 or > MaxCertificates)
            {
                throw new InvalidDataException(all.Count == 0
                    ? "there is no PEM certificate (-----BEGIN CERTIFICATE-----)"
                    : $"the chain has {all.Count} certificates, and the limit is {MaxCertificates}");
            }

            using var key = ReadKey(keyPem);
            var leaf = all.FirstOrDefault(certificate => Fits(certificate, key))
                ?? throw new InvalidDataException("the key does not belong to the certificate");
            return new()
            {
                Chain = string.Concat(all.OrderBy(one => !ReferenceEquals(one, leaf)).Select(one => one.ExportCertificatePem() + "\n")),
                Key = key.ExportPkcs8PrivateKeyPem(),
                Names =
                [
                    .. leaf.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(names => names.EnumerateDnsNames())
                        .Select(name => name.ToLowerInvariant()),
                ],
                NotBefore = new(leaf.NotBefore.ToUniversalTime()),
                NotAfter = new(leaf.NotAfter.ToUniversalTime()),
                RenewalId = leaf.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().FirstOrDefault()?.KeyIdentifier is { } issuer
                    ? $"{Base64Url.EncodeToString(issuer.Span)}.{Base64Url.EncodeToString(leaf.SerialNumberBytes.Span)}"
                    : null,
            };
        }
        catch (CryptographicException damaged)
        {
            throw new InvalidDataException("a certificate is damaged", damaged);
        }
        finally
        {
            foreach (var certificate in all)
                certificate.Dispose();
        }
    }

    /// <summary>Whether clients accept the leaf for the host. A wildcard host needs that same wildcard.</summary>
    internal bool Covers(string host) => Names.Contains(host, StringComparer.Ordinal)
        || (host.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot && Names.Contains($"*{host[dot..]}", StringComparer.Ordinal));

    /// <summary>Without its key.</summary>
    public override string ToString() => $"certificate for {string.Join(", ", Names)}";

    private static AsymmetricAlgorithm ReadKey(string pem)
    {
        if (pem.Contains("ENCRYPTED PRIVATE KEY-----", StringComparison.Ordinal) || pem.Contains("4,ENCRYPTED", StringComparison.Ordinal))
            throw new InvalidDataException("the key has a password: remove it with \"openssl pkey\"");
        for (var rest = pem.AsSpan(); PemEncoding.TryFind(rest, out var found); rest = rest[found.Location.End..])
        {
            if (!rest[found.Label].EndsWith("PRIVATE KEY", StringComparison.Ordinal))
                continue;
            return Import(ECDsa.Create(), rest[found.Location]) ?? Import(RSA.Create(), rest[found.Location])
                ?? throw new InvalidDataException("the key is damaged, or is neither an RSA nor an ECDSA key");
        }

        throw new InvalidDataException("there is no PEM key (-----BEGIN PRIVATE KEY-----)");
    }

    /// <summary>Returns null if the text is not a key of this algorithm.</summary>
    private static AsymmetricAlgorithm? Import(AsymmetricAlgorithm key, ReadOnlySpan<char> pem)
    {
        try
        {
            key.ImportFromPem(pem);
            return key;
        }
        catch (Exception failure) when (failure is CryptographicException or ArgumentException or PlatformNotSupportedException)
        {
            key.Dispose();
            return null;
        }
    }

    private static bool Fits(X509Certificate2 certificate, AsymmetricAlgorithm key)
    {
        using var stated = key is RSA ? certificate.GetRSAPublicKey() : (AsymmetricAlgorithm?)certificate.GetECDsaPublicKey();
        return stated is not null && stated.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(key.ExportSubjectPublicKeyInfo());
    }
}
