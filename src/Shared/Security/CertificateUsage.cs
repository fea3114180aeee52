using System.Security.Cryptography;

namespace Orchestrator.Shared.Security;

/// <summary>
/// The extended key usages of TLS (RFC 5280, 4.2.1.12). <c>SslStream</c> demands the peer's usage from every chain that it builds; a
/// chain that orch builds itself has to name it.
/// </summary>
public static class CertificateUsage
{
    public static Oid Server => new("1.3.6.1.5.5.7.3.1");

    public static Oid Client => new("1.3.6.1.5.5.7.3.2");
}
