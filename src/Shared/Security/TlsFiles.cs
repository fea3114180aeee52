using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Shared.Security;

/// <summary>The certificate of one end of the Engine API over TCP, and the CAs that it trusts.</summary>
public sealed record TlsCertificates(X509Certificate2Collection Authorities, SslStreamCertificateContext Own);

/// <summary>The three PEM files that each end of the Engine API over TCP needs, named as in docker's flags.</summary>
/// <param name="Authority">The CA that is trusted. The file may contain several.</param>
/// <param name="Certificate">This end's certificate, followed by any intermediate certificates.</param>
/// <param name="Key">The certificate's private key, not encrypted.</param>
public sealed record TlsFiles(string Authority, string Certificate, string Key)
{
    public const string AuthorityFlag = "--tlscacert";
    public const string CertificateFlag = "--tlscert";
    public const string KeyFlag = "--tlskey";

    /// <summary>The common name of the daemons' certificates that <c>orch system certificates</c> issues.</summary>
    public const string DaemonName = "orch-daemon";

    /// <summary>
    /// Reads all three files. When they are not valid, returns null and adds every problem to <paramref name="problems"/>, with the flag
    /// that names the file.
    /// </summary>
    public TlsCertificates? Read(List<Problem> problems, DateTimeOffset now)
    {
        var before = problems.Count;
        var authorities = Certificates(AuthorityFlag, Authority, problems);
        if (authorities is { Count: > 0 } && authorities.All(a => CheckValidity(a, now) is not null))
            problems.Add(new(AuthorityFlag, $"{Authority}: {CheckValidity(authorities[0], now)}"));
        var own = ReadOwn(problems, now);
        return problems.Count > before || authorities is null || own is null ? null : new(authorities, own);
    }

    /// <summary>Reads only the certificate and its key, for a server whose clients need no certificate.</summary>
    public SslStreamCertificateContext? ReadOwn(List<Problem> problems, DateTimeOffset now)
    {
        var before = problems.Count;
        var chain = Certificates(CertificateFlag, Certificate, problems);
        if (chain is not null && CheckValidity(chain[0], now) is { } late)
            problems.Add(new(CertificateFlag, $"{Certificate}: {late}"));
        var own = WithKey(chain?[0], Text(KeyFlag, Key, problems), problems);
        return problems.Count > before || chain is null || own is null
            ? null
            : SslStreamCertificateContext.Create(own, [.. chain.Skip(1)], offline: true);
    }

    /// <summary>An error if the certificate is not valid at that time; otherwise null.</summary>
    internal static string? CheckValidity(X509Certificate2 certificate, DateTimeOffset now) =>
        now >= new DateTimeOffset(certificate.NotAfter)
            ? $"the certificate '{certificate.Subject}' expired at {certificate.NotAfter.ToUniversalTime():u}"
        : now < new DateTimeOffset(certificate.NotBefore) ? $"the certificate '{certificate.Subject}' is valid from {certificate.NotBefore.ToUniversalTime():u}, but here it is {now.UtcDateTime:u}"
        : null;

    private static X509Certificate2Collection? Certificates(string flag, string path, List<Problem> problems)
    {
        if (Text(flag, path, problems) is not { } text)
            return null;
        var found = new X509Certificate2Collection();
        try
        {
            found.ImportFromPem(text);
        }
        catch (CryptographicException damaged)
        {
            problems.Add(new(flag, $"{path} holds a damaged certificate: {damaged.Message}"));
            return null;
        }

        if (found.Count > 0)
            return found;
        problems.Add(new(flag, $"{path} holds no certificate: it has to be PEM, with '-----BEGIN CERTIFICATE-----'"));
        return null;
    }

    private X509Certificate2? WithKey(X509Certificate2? certificate, string? key, List<Problem> problems)
    {
        if (key is null)
            return null;
        if (key.Contains("ENCRYPTED", StringComparison.Ordinal))
        {
            problems.Add(new(KeyFlag, $"{Key} is encrypted, and there is no way to enter its passphrase: save the key without one (openssl pkey), readable by its owner only"));
            return null;
        }

        if (!key.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
        {
            problems.Add(new(KeyFlag, $"{Key} holds no private key: it has to be PEM, with '-----BEGIN PRIVATE KEY-----'"));
            return null;
        }

        if (certificate is null)
            return null; // already reported
        try
        {
            return PortableTls.MakeUsable(X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), key));
        }
        catch (Exception other) when (other is CryptographicException or ArgumentException)
        {
            problems.Add(new(KeyFlag, $"{Key} does not hold the key of the certificate in {Certificate}"));
            return null;
        }
    }

    private static string? Text(string flag, string path, List<Problem> problems)
    {
        try
        {
            return InputFile.ReadText(path);
        }
        catch (Exception gone) when (gone is FileNotFoundException or DirectoryNotFoundException)
        {
            problems.Add(new(flag, $"{path} does not exist"));
        }
        catch (Exception closed) when (closed is IOException or UnauthorizedAccessException)
        {
            problems.Add(
                new(flag, Directory.Exists(path) ? $"{path} is a directory, not a PEM file" : $"{path} can't be read: {closed.Message}"));
        }

        return null;
    }
}
