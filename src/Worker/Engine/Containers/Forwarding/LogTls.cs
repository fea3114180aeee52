using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Security;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Worker.Engine.Containers.Forwarding;

/// <summary>The <c>syslog-tls-*</c> options of a log driver. The files are on the container's host.</summary>
internal sealed record LogTls
{
    /// <summary>PEM file of CAs that are trusted besides the system's; empty: none.</summary>
    public string Authority { get; init; } = "";

    /// <summary>PEM files of the certificate and the key that identify this host to the receiver; empty: none.</summary>
    public string Certificate { get; init; } = "";

    public string Key { get; init; } = "";

    public bool SkipVerify { get; init; }

    /// <summary>As with Docker, <c>syslog-tls-skip-verify</c> counts with any value.</summary>
    internal static LogTls FromOptions(IReadOnlyDictionary<string, string> options) => new()
    {
        Authority = options.GetValueOrDefault("syslog-tls-ca-cert", ""),
        Certificate = options.GetValueOrDefault("syslog-tls-cert", ""),
        Key = options.GetValueOrDefault("syslog-tls-key", ""),
        SkipVerify = options.ContainsKey("syslog-tls-skip-verify"),
    };

    /// <summary>Reads the files, so that each connection uses the certificates of its time.</summary>
    /// <param name="host">The name that the receiver's certificate must have.</param>
    /// <exception cref="IOException">A file cannot be read, or is not a certificate or key.</exception>
    internal SslClientAuthenticationOptions Read(string host)
    {
        var (authorities, own) = (new X509Certificate2Collection(), new X509Certificate2Collection());
        if (Authority.Length > 0 && !SkipVerify)
            Read("syslog-tls-ca-cert", Authority, () => authorities.ImportFromPem(InputFile.ReadText(Authority)));
        if (Certificate.Length > 0)
            Read("syslog-tls-cert", Certificate,
                () => own.Add(X509Certificate2.CreateFromPem(InputFile.ReadText(Certificate), InputFile.ReadText(Key))));
        var options = new ExternalTls(authorities, own).Options(verified: !SkipVerify);
        options.TargetHost = host;
        return options;
    }

    private static void Read(string option, string path, Action read)
    {
        try
        {
            read();
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw new IOException($"{option} {path} cannot be used: {e.Message}", e);
        }
    }
}
