using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Security;

/// <summary>
/// A cluster's own CA: a root certificate and its key. Issues, renews and cross-signs certificates. Callers pass the time.
/// </summary>
public sealed class CertificateAuthority
{
    /// <summary>Certificates are valid from an hour before they are made, because hosts' clocks differ (swarmkit's CertBackdate).</summary>
    public static readonly TimeSpan Backdate = TimeSpan.FromHours(1);

    /// <summary>The default validity period of a node's certificate (swarmkit's DefaultNodeCertExpiration).</summary>
    public static readonly TimeSpan DefaultValidity = TimeSpan.FromDays(90);

    private static readonly TimeSpan RootValidity = TimeSpan.FromDays(365 * 20);

    private CertificateAuthority(X509Certificate2 root) => Root = root;

    /// <summary>Includes the private key.</summary>
    public X509Certificate2 Root { get; }

    public string CertificatePem => Root.ExportCertificatePem();

    public string KeyPem
    {
        get
        {
            using var key = Root.GetECDsaPrivateKey()!;
            return key.ExportPkcs8PrivateKeyPem();
        }
    }

    /// <summary>Creates a new CA.</summary>
    public static CertificateAuthority Create(DateTimeOffset now, string name = "swarm-ca")
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        AddAuthority(request, request.PublicKey);
        return new(request.CreateSelfSigned(now - Backdate, now + RootValidity));
    }

    /// <exception cref="CryptographicException">The text is not a certificate with its key, or the certificate is not a CA's.</exception>
    public static CertificateAuthority FromPem(string certificatePem, string keyPem)
    {
        X509Certificate2 root;
        try
        {
            root = X509Certificate2.CreateFromPem(certificatePem, keyPem);
        }
        catch (ArgumentException mismatch)
        {
            throw new CryptographicException("the key does not belong to the CA's certificate", mismatch);
        }

        using var key = root.GetECDsaPrivateKey() ?? throw new CryptographicException("the CA's key is not an ECDSA key");
        return root.Extensions.OfType<X509BasicConstraintsExtension>().Any(b => b.CertificateAuthority)
            ? new(root)
            : throw new CryptographicException("the certificate is not a CA's: its basic constraints lack CA:TRUE");
    }

    /// <summary>
    /// Issues a node's certificate: O is the cluster, OU the role, CN the node, as in swarmkit. The subject in the request is ignored.
    /// </summary>
    /// <param name="signingRequest">PKCS #10, DER, signed by its ECDSA P-256 key.</param>
    /// <exception cref="CryptographicException">The request is damaged, not signed by its own key, or of another kind of key.</exception>
    public X509Certificate2 Issue(byte[] signingRequest, PeerIdentity owner, DateTimeOffset now, TimeSpan validity)
    {
        var asked = Read(signingRequest);
        var request = new CertificateRequest(NodeSubject.Write(owner), asked.PublicKey, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(NodeSubject.Unit(owner.Role));
        names.AddDnsName(owner.NodeId.Value);
        AddLeaf(request, names, [CertificateUsage.Server, CertificateUsage.Client]);
        return Sign(request, now, validity);
    }

    /// <summary>Issues a certificate for a server on a node, which clients outside of the cluster call.</summary>
    /// <param name="signingRequest">As for <see cref="Issue"/>.</param>
    /// <param name="hosts">The server's names and addresses. The first is also the subject.</param>
    /// <exception cref="CryptographicException">As for <see cref="Issue"/>.</exception>
    public X509Certificate2 IssueServer(byte[] signingRequest, IReadOnlyList<string> hosts, DateTimeOffset now, TimeSpan validity)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(hosts[0]);
        var request = new CertificateRequest(subject.Build(), Read(signingRequest).PublicKey, HashAlgorithmName.SHA256);
        AddLeaf(request, Names(hosts), [CertificateUsage.Server]);
        return Sign(request, now, validity);
    }

    /// <summary>Issues a certificate for the Engine API's server or one of its clients.</summary>
    /// <param name="key">The private key. It is part of the returned certificate.</param>
    /// <param name="hosts">The server's names and addresses; empty: a client. No certificate is valid for both.</param>
    public X509Certificate2 IssueFor(string name, ECDsa key, IReadOnlyList<string> hosts, DateTimeOffset now, TimeSpan validity)
    {
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        AddLeaf(request, hosts.Count > 0 ? Names(hosts) : null, [hosts.Count > 0 ? CertificateUsage.Server : CertificateUsage.Client]);
        using var bare = Sign(request, now, validity);
        return bare.CopyWithPrivateKey(key);
    }

    /// <summary>
    /// Signs the next root with this one: the same name and key, but another issuer. With it, a node that trusts only this root accepts
    /// the certificates of the next one.
    /// </summary>
    public X509Certificate2 CrossSign(X509Certificate2 next, DateTimeOffset now)
    {
        var request = new CertificateRequest(next.SubjectName, next.PublicKey, HashAlgorithmName.SHA256);
        AddAuthority(request, next.PublicKey);
        return Sign(request, now, RootValidity);
    }

    private static CertificateRequest Read(byte[] signingRequest)
    {
        var asked = CertificateRequest.LoadSigningRequest(signingRequest, HashAlgorithmName.SHA256);
        using var key = asked.PublicKey.GetECDsaPublicKey();
        return key is { KeySize: 256 } ? asked : throw new CryptographicException("a node's key must be an ECDSA key on P-256");
    }

    private static SubjectAlternativeNameBuilder Names(IReadOnlyList<string> hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (AddressText.TryRead(host, out var address))
                names.AddIpAddress(address);
            else
                names.AddDnsName(host);
        }

        return names;
    }

    private X509Certificate2 Sign(CertificateRequest request, DateTimeOffset now, TimeSpan validity)
    {
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(
            Root.Extensions.OfType<X509SubjectKeyIdentifierExtension>()
                .FirstOrDefault() ?? new X509SubjectKeyIdentifierExtension(Root.PublicKey, critical: false)));
        var begins = Later(now - Backdate, new DateTimeOffset(Root.NotBefore));
        var ends = Earlier(now + validity, new DateTimeOffset(Root.NotAfter));
        if (ends <= begins)
            throw new CryptographicException($"the CA's own certificate is valid from {Root.NotBefore.ToUniversalTime():u} to {Root.NotAfter.ToUniversalTime():u}, but it is now {now.UtcDateTime:u}");
        using var key = Root.GetECDsaPrivateKey()!;
        return request.Create(Root.SubjectName, X509SignatureGenerator.CreateForECDsa(key), begins, ends, CertificateSerial.Draw(now));
    }

    private static void AddAuthority(CertificateRequest request, PublicKey key)
    {
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: false, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(key, critical: false));
    }

    private static void AddLeaf(CertificateRequest request, SubjectAlternativeNameBuilder? names, OidCollection usages)
    {
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(certificateAuthority: false, hasPathLengthConstraint: false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        if (names is not null)
            request.CertificateExtensions.Add(names.Build());
    }

    private static DateTimeOffset Later(DateTimeOffset a, DateTimeOffset b) => a > b ? a : b;

    private static DateTimeOffset Earlier(DateTimeOffset a, DateTimeOffset b) => a < b ? a : b;
}
