using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Manager.Routes.Acme.Protocol;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Security;

namespace Orchestrator.Manager.Routes.Acme;

/// <summary>Makes the cluster's CA for private host names, and its certificates.</summary>
/// <remarks>
/// People add this root to their browsers. So it is not the nodes' CA, and its name constraints leave a stolen key useless for public names
/// and for all addresses but that of the dashboard.
/// </remarks>
internal static class PrivateCaIssuer
{
    internal static readonly TimeSpan Validity = TimeSpan.FromDays(90);

    private static readonly TimeSpan RootValidity = TimeSpan.FromDays(365 * 20);

    private const string NameConstraintsOid = "2.5.29.30";

    /// <summary>The command that gives the cluster a CA; null if it has one that outlasts and permits a new certificate.</summary>
    internal static SetPrivateCa? CreateIfNeeded(ClusterState state, DateTimeOffset now)
    {
        var address = AddressText.TryRead(state.RouteIndex.Config.Dashboard, out var dashboard) ? dashboard : null;
        if (state.PrivateCa is not { } ca || ca.NotAfter <= now + Validity)
            return new(Create(address, now), state.PrivateCa?.Id) { At = now };
        return address is not null && Permit(ca, address) is { } next ? new(next, ca.Id) { At = now } : null;
    }

    /// <summary>Whether the constraints allow the name. A name of one label is private too, but could be any top-level domain.</summary>
    internal static bool Permits(string host) => AddressText.TryRead(host, out _)
        || HostNames.PrivateDomains.Any(domain => host == domain || host.EndsWith($".{domain}", StringComparison.Ordinal));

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

    /// <summary>
    /// Signs the root again with other constraints; null if it permits the address. Its name, key and id stay, so a device that has the
    /// former root still accepts the certificates of all names.
    /// </summary>
    private static PrivateCa? Permit(PrivateCa ca, IPAddress address)
    {
        using var former = X509Certificate2.CreateFromPem(ca.Certificate);
        if (former.Extensions[NameConstraintsOid]?.RawData.AsSpan().SequenceEqual(NameConstraints(address).RawData) == true)
            return null;
        using var key = EcKeys.Load(ca.Key);
        var notBefore = new DateTimeOffset(former.NotBefore.ToUniversalTime());
        using var root = RequestRoot(former.SubjectName, key, address).CreateSelfSigned(notBefore, ca.NotAfter);
        return ca with { Certificate = root.ExportCertificatePem() + "\n" };
    }

    private static CertificateRequest RequestRoot(X500DistinguishedName subject, ECDsa key, IPAddress? address)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        request.CertificateExtensions.Add(NameConstraints(address));
        AddUsage(request, X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign);
        return request;
    }

    private static PrivateCa Create(IPAddress? address, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var subject = new X500DistinguishedNameBuilder();

        // Trust stores confuse roots of the same name, and one machine may trust several clusters.
        subject.AddCommonName($"orch private CA {RandomNumberGenerator.GetHexString(8, lowercase: true)}");
        using var root = RequestRoot(subject.Build(), key, address)
            .CreateSelfSigned(now - CertificateAuthority.Backdate, now + RootValidity);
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

    /// <summary>Permits the private domains and the address, and no other IPv4 or IPv6 address (RFC 5280, section 4.2.1.10).</summary>
    private static X509Extension NameConstraints(IPAddress? address)
    {
        var bytes = address?.GetAddressBytes();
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

                if (bytes is not null)
                {
                    using (der.PushSequence())
                        der.WriteOctetString([.. bytes, .. bytes.Select(_ => byte.MaxValue)], Tag(7));
                }
            }

            using (der.PushSequence(Tag(1)))
            {
                foreach (var length in ((int[])[4, 16]).Where(length => length != bytes?.Length))
                {
                    using (der.PushSequence())
                        der.WriteOctetString(new byte[2 * length], Tag(7));
                }
            }
        }

        return new(NameConstraintsOid, der.Encode(), critical: true);

        static Asn1Tag Tag(int number) => new(TagClass.ContextSpecific, number);
    }
}
