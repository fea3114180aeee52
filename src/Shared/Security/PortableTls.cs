using System.Net.Security;
using System.Runtime.Versioning;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Orchestrator.Shared.Security;

/// <summary>TLS between a daemon and its clients, which also run on macOS and Windows. Nodes speak only TLS 1.3 to each other.</summary>
public static class PortableTls
{
    /// <summary>.NET has no TLS 1.3 on macOS and on Windows 10.</summary>
    public const SslProtocols Protocols = SslProtocols.Tls12 | SslProtocols.Tls13;

    /// <summary>A daemon accepts TLS 1.2 only with forward secrecy and authenticated encryption, which TLS 1.3 always has.</summary>
    [SupportedOSPlatform("linux")]
    public static CipherSuitesPolicy CipherSuites => field ??= new(
    [
        TlsCipherSuite.TLS_AES_256_GCM_SHA384, TlsCipherSuite.TLS_CHACHA20_POLY1305_SHA256, TlsCipherSuite.TLS_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
        TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384, TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
    ]);

    /// <summary>The TLS libraries of macOS and Windows use a key only if it is in the system's store, where an import puts it.</summary>
    public static X509Certificate2 MakeUsable(X509Certificate2 withKey)
    {
        if (OperatingSystem.IsLinux())
            return withKey;
        using (withKey)
            return X509CertificateLoader.LoadPkcs12(withKey.Export(X509ContentType.Pkcs12), password: null);
    }
}
