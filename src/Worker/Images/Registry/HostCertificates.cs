using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Security;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>
/// The operator's certificates for one registry, in <c>certs.d/HOST[:PORT]</c>: CAs besides the system's, and client certificates.
/// </summary>
internal static class HostCertificates
{
    /// <exception cref="ImageException">A file cannot be read, or a client certificate has no key.</exception>
    internal static ExternalTls Read(string host, ImmutableArray<string> roots)
    {
        var (authorities, clients) = (new X509Certificate2Collection(), new X509Certificate2Collection());
        if (roots.Select(r => Path.Combine(r, host)).FirstOrDefault(Directory.Exists) is not { } folder)
            return new(authorities, clients);
        foreach (var file in Directory.EnumerateFiles(folder).Order(StringComparer.Ordinal))
        {
            try
            {
                if (file.EndsWith(".crt", StringComparison.Ordinal))
                    authorities.ImportFromPem(InputFile.ReadText(file));
                else if (file.EndsWith(".cert", StringComparison.Ordinal))
                    clients.Add(X509Certificate2.CreateFromPem(InputFile.ReadText(file), InputFile.ReadText(KeyOf(file))));
            }
            catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
            {
                throw ImageException.Invalid($"{file} is not usable as a certificate: {e.Message}");
            }
        }
        return new(authorities, clients);
    }

    private static string KeyOf(string certificate)
    {
        var key = Path.ChangeExtension(certificate, ".key");
        return File.Exists(key) ? key : throw ImageException.Invalid(
            $"missing key {key} for client certificate {certificate}. CA certificates must use the extension .crt");
    }
}
