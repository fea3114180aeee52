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
internal sealed class ApiCertificates(TlsFiles files, TlsParts first, TimeProvider time, ILogger log)
{
    private readonly Lock guard = new();
    private TlsParts parts = first;
    private string seen = Look(files);

    /// <summary>Receives the problem of files that cannot be used.</summary>
    internal NodeConditions? Conditions { get; init; }

    /// <summary>Read for each connection. Looking at three files costs little compared to a handshake.</summary>
    internal TlsParts Current
    {
        get
        {
            lock (guard)
            {
                var now = Look(files);
                if (now == seen)
                    return parts;
                seen = now;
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
                    : $"the API keeps its former certificates, because the new files cannot be used: {string.Join("; ", problems)}");
                return parts;
            }
        }
    }

    private static string Look(TlsFiles files) =>
        string.Join('|', ((string[])[files.Authority, files.Certificate, files.Key]).Select(Look));

    /// <summary>Examines the target of a link, because tools that renew certificates often replace the link.</summary>
    private static string Look(string path)
    {
        try
        {
            var file = new FileInfo(path);
            if (!file.Exists)
                return "";
            var real = file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? file;
            return real.Exists ? $"{real.FullName} {real.Length} {real.LastWriteTimeUtc.Ticks}" : "";
        }
        catch (Exception obstacle) when (obstacle is IOException or UnauthorizedAccessException)
        {
            return obstacle.Message; // counts as a change: reading the file will report what is wrong
        }
    }
}
