using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Routes.Acme.Protocol;

/// <summary>The keys of accounts and certificates: ECDSA on P-256, kept as PEM.</summary>
internal static class EcKeys
{
    internal static string Generate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return key.ExportPkcs8PrivateKeyPem();
    }

    internal static ECDsa Load(string pem)
    {
        var key = ECDsa.Create();
        key.ImportFromPem(pem);
        return key;
    }

    /// <summary>A request for one host name. Its subject is empty, because a common name holds only 64 characters.</summary>
    internal static CertificateRequest Request(string host, ECDsa key)
    {
        var request = new CertificateRequest(new X500DistinguishedNameBuilder().Build(), key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        if (AddressText.TryRead(host, out var address))
            names.AddIpAddress(address);
        else
            names.AddDnsName(host);
        request.CertificateExtensions.Add(names.Build(critical: true));
        return request;
    }
}
