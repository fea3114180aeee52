using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Security;

/// <summary>This node's certificate with its key, and the roots that it trusts. Immutable; a renewal creates a new object.</summary>
public sealed class NodeCredentials
{
    private NodeCredentials(
        PeerIdentity self, X509Certificate2 certificate, X509Certificate2Collection intermediates, X509Certificate2Collection roots)
    {
        Self = self;
        Certificate = certificate;
        Intermediates = intermediates;
        Roots = roots;
        Tls = SslStreamCertificateContext.Create(certificate, intermediates, offline: true);
    }

    /// <summary>This node's identity, as its certificate states it.</summary>
    public PeerIdentity Self { get; }

    public NodeId NodeId => Self.NodeId;

    public string ClusterId => Self.ClusterId;

    public NodeRole Role => Self.Role;

    /// <summary>Includes the private key.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>During a CA rotation the next root, signed by the former one; otherwise empty.</summary>
    public X509Certificate2Collection Intermediates { get; }

    /// <summary>The trusted roots. The one that issues certificates now comes first; during a rotation there are two.</summary>
    public X509Certificate2Collection Roots { get; }

    public bool IsValidAt(DateTimeOffset now) => now >= new DateTimeOffset(Certificate.NotBefore) && now < Validity.Ends;

    /// <summary>The times at which the certificate was issued and at which it expires.</summary>
    public (DateTimeOffset Begins, DateTimeOffset Ends) Validity =>
        (Self.Issued ?? new DateTimeOffset(Certificate.NotBefore), new DateTimeOffset(Certificate.NotAfter));

    public string RootsPem => Pem(Roots);

    /// <summary>The certificate and the intermediate certificates.</summary>
    public string ChainPem => Pem([Certificate, .. Intermediates]);

    internal SslStreamCertificateContext Tls { get; }

    /// <summary>Builds credentials from a manager's response and the key of the request.</summary>
    /// <exception cref="CryptographicException">This node cannot use the certificate; the message says why.</exception>
    public static NodeCredentials Take(string chainPem, string rootsPem, ECDsa key, DateTimeOffset now)
    {
        var chain = Read(chainPem);
        try
        {
            using var bare = chain[0];
            return Make(bare.CopyWithPrivateKey(key), chain, Read(rootsPem), now);
        }
        catch (ArgumentException other)
        {
            throw new CryptographicException("the certificate was issued for another key", other);
        }
    }

    /// <summary>Returns the same certificate with other trusted roots.</summary>
    /// <exception cref="CryptographicException">The certificate was not issued under these roots.</exception>
    public NodeCredentials Trusting(string rootsPem, DateTimeOffset now) =>
        Make(Certificate, [Certificate, .. Intermediates], Read(rootsPem), now);

    /// <summary>Reads the content of the files: the certificate, the intermediate certificates and the key, and the roots.</summary>
    /// <exception cref="CryptographicException">The files are damaged or do not belong together.</exception>
    public static NodeCredentials Parse(string chainAndKeyPem, string rootsPem)
    {
        var chain = Read(chainAndKeyPem);
        using var key = ECDsa.Create();
        try
        {
            key.ImportFromPem(chainAndKeyPem);
            using var bare = chain[0];
            return Make(bare.CopyWithPrivateKey(key), chain, Read(rootsPem), now: null);
        }
        catch (ArgumentException damaged)
        {
            throw new CryptographicException($"the private key does not match the certificate: {damaged.Message}", damaged);
        }
    }

    /// <summary>The certificate, the intermediate certificates and the key, for the node's own file and processes.</summary>
    public string SecretPem()
    {
        using var key = Certificate.GetECDsaPrivateKey()!;
        return ChainPem + key.ExportPkcs8PrivateKeyPem() + "\n";
    }

    /// <summary>Without its key.</summary>
    public override string ToString() => $"{Role} {NodeId} of {ClusterId}, until {Validity.Ends:u}";

    private static NodeCredentials Make(
        X509Certificate2 certificate, X509Certificate2Collection chain, X509Certificate2Collection roots, DateTimeOffset? now)
    {
        var between = new X509Certificate2Collection(chain.Skip(1).ToArray());
        var named = NodeSubject.Read(certificate) ?? throw new CryptographicException(
            $"the certificate of {certificate.Subject} is not a node's");

        // A certificate from a file may have expired. The node still presents it, and other nodes refuse it as expired.
        var verdict = CertificateTrust.Verify(
            certificate, between, roots, named.ClusterId, now ?? new DateTimeOffset(certificate.NotAfter).AddSeconds(-1));
        return new(verdict.Identity ?? throw new CryptographicException(verdict.Refusal), certificate, between, roots);
    }

    private static X509Certificate2Collection Read(string pem)
    {
        var found = new X509Certificate2Collection();
        found.ImportFromPem(pem);
        return found.Count > 0 ? found : throw new CryptographicException("the PEM text contains no certificate");
    }

    private static string Pem(IEnumerable<X509Certificate2> certificates) =>
        string.Concat(certificates.Select(c => c.ExportCertificatePem() + "\n"));
}
