using System.Security.Cryptography.X509Certificates;

namespace Orchestrator.Shared.Security;

/// <summary>A CA as named in the certificates that it issues. A root and its cross-signed twin are equal.</summary>
/// <param name="Subject">The issuer's distinguished name, DER in base64, as Docker's TLSInfo has it.</param>
/// <param name="PublicKey">Its SubjectPublicKeyInfo, DER in base64.</param>
public sealed record CertificateIssuer(string Subject, string PublicKey)
{
    /// <summary>The issuer with this CA certificate.</summary>
    public static CertificateIssuer From(X509Certificate2 authority) => new(
        Convert.ToBase64String(authority.SubjectName.RawData),
        Convert.ToBase64String(authority.PublicKey.ExportSubjectPublicKeyInfo()));
}
