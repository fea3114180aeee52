using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Manager.Acme.Protocol;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.RouteCertificates;
using Orchestrator.Shared.Model.Routes;
using Orchestrator.Shared.Security;

namespace Orchestrator.Manager.Acme;

/// <summary>Makes the cluster's CA for private host names, and its certificates.</summary>
/// <remarks>
/// People add this root to their browsers. So it is not the nodes' CA, and its name constraints leave a stolen key useless for public names
/// and for addresses.
/// </remarks>
internal static class PrivateCaIssuer
{
    internal static readonly TimeSpan Validity = TimeSpan.FromDays(90);

    private static readonly TimeSpan RootValidity = TimeSpan.FromDays(365 * 20);

    /// <summary>The command that gives the cluster a CA; null if it has one that outlasts a new certificate.</summary>
    internal static SetPrivateCa? CreateIfNeeded(ClusterState state, DateTimeOffset now) =>
        state.PrivateCa?.NotAfter > now + Validity ? null : new(Create(now), state.PrivateCa?.Id) { At = now };

    /// <summary>Whether the constraints allow the name. A name of one label is private too, but could be any top-level domain.</summary>
    internal static bool Permits(string host) =>
        HostNames.PrivateDomains.Any(domain => host == domain || host.EndsWith($".{domain}", StringComparison.Ordinal));

    internal static IssuedCertificate Issue(PrivateCa ca, string host, DateTimeOffset now)
    {
        using var root = X509Certificate2.CreateFromPem(ca.Certificate);
        using var rootKey = EcKeys.Load(ca.Key);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = EcKeys.Request(host, key);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(root, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        AddUsage(request, X509KeyUsageFlags.DigitalSignature);
        using var leaf = request.Create(
            root.SubjectName, X509SignatureGenerator.CreateForECDsa(rootKey), now - CertificateAuthority.Backdate, now + Validity,
            RandomNumberGenerator.GetBytes(16));
        return RenewalTimePlan.Default(new()
        {
            Chain = leaf.ExportCertificatePem() + "\n",
            Key = key.ExportPkcs8PrivateKeyPem(),
            Issuer = ca.Id,
            ObtainedAt = now,
            NotAfter = new(leaf.NotAfter.ToUniversalTime()),
        });
    }

    private static PrivateCa Create(DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var subject = new X500DistinguishedNameBuilder();

        // Trust stores confuse roots of the same name, and one machine may trust several clusters.
        subject.AddCommonName($"orch private CA {RandomNumberGenerator.GetHexString(8, lowercase: true)}");
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        request.CertificateExtensions.Add(NameConstraints());
        AddUsage(request, X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign);
        using var root = request.CreateSelfSigned(now - CertificateAuthority.Backdate, now + RootValidity);
        return new()
        {
            Id = root.GetCertHashString(HashAlgorithmName.SHA256),
            Certificate = root.ExportCertificatePem() + "\n",
            Key = key.ExportPkcs8PrivateKeyPem(),
            NotAfter = new(root.NotAfter.ToUniversalTime()),
        };
    }

    private static void AddUsage(CertificateRequest request, X509KeyUsageFlags usage)
    {
        request.CertificateExtensions.Add(new X509KeyUsageExtension(usage, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([CertificateUsage.Server], critical: false));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
    }

    /// <summary>Permits the private domains, and excludes all IPv4 and IPv6 addresses (RFC 5280, section 4.2.1.10).</summary>
    private static X509Extension NameConstraints()
    {
        var der = new AsnWriter(AsnEncodingRules.DER);
        using (der.PushSequence())
        {
            using (der.PushSequence(Tag(0)))
            {
                foreach (var domain in HostNames.PrivateDomains)
                {
                    using (der.PushSequence())
                        der.WriteCharacterString(UniversalTagNumber.IA5String, domain, Tag(2));
                }
            }

            using (der.PushSequence(Tag(1)))
            {
                foreach (var addressAndMask in (byte[][])[new byte[8], new byte[32]])
                {
                    using (der.PushSequence())
                        der.WriteOctetString(addressAndMask, Tag(7));
                }
            }
        }

        return new("2.5.29.30", der.Encode(), critical: true);

        static Asn1Tag Tag(int number) => new(TagClass.ContextSpecific, number);
    }
}
