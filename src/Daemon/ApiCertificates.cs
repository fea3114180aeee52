using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon;

/// <summary>
/// The server certificate and the trusted CAs of the Engine API over TCP. The files are read again when one has changed, so that the daemon
/// need not restart for new certificates. While the files do not match, because only one of them has been replaced yet, the former
/// certificates stay in use.
/// </summary>
internal sealed class ApiCertificates(TlsFiles files, TlsCertificates first, TimeProvider time, ILogger log)
{
    private readonly Lock guard = new();
    private TlsCertificates parts = first;
    private string lastFingerprint = Fingerprint(files);

    /// <summary>Receives the problem of files that cannot be used.</summary>
    internal NodeConditions? Conditions { get; init; }

    /// <summary>Read for each connection. Looking at three files costs little compared to a handshake.</summary>
    internal TlsCertificates Current
    {
        get
        {
            lock (guard)
            {
                var now = Fingerprint(files);
                if (now == lastFingerprint)
                    return parts;
                lastFingerprint = now;
                var problems = new List<Problem>();
                if (files.Read(problems, time.GetUtcNow()) is { } read)
                {
                    parts = read;
                    log.ApiCertificatesRead(read.Own.TargetCertificate.NotAfter.ToUniversalTime());
                }
                else
                {
                    log.ApiCertificatesKept(string.Join("; ", problems));
                }

                Conditions?.Set(ConditionTypes.CertificateStale, "API", problems.Count == 0
                    ? null
                    : $"the API keeps its previous certificates, because the new files cannot be used: {string.Join("; ", problems)}");
                return parts;
            }
        }
    }

    private static string Fingerprint(TlsFiles files) =>
        string.Join('|', ((string[])[files.Authority, files.Certificate, files.Key]).Select(Fingerprint));

    /// <summary>Examines the target of a link, because tools that renew certificates often replace the link.</summary>
    private static string Fingerprint(string path)
    {
        try
        {
            var file = new FileInfo(path);
            if (!file.Exists)
                return "";
            var real = file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? file;
            return real.Exists ? $"{real.FullName} {real.Length} {real.LastWriteTimeUtc.Ticks}" : "";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error.Message; // counts as a change: reading the file will report what is wrong
        }
    }
}
