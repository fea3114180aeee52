using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.Routes.Acme;

internal static partial class AcmeLog
{
    [LoggerMessage(1, LogLevel.Information, "The cluster's ACME account is {Url}")]
    public static partial void Registered(this ILogger log, string url);

    [LoggerMessage(2, LogLevel.Information, "{Host} has a new certificate, valid until {Ends:u}")]
    public static partial void CertificateIssued(this ILogger log, string host, DateTimeOffset ends);

    [LoggerMessage(3, LogLevel.Warning, "{Host} has got no new certificate, and is tried again at {RetryAt:u}: {Reason}")]
    public static partial void OrderFailed(this ILogger log, string host, DateTimeOffset retryAt, string reason);

    [LoggerMessage(4, LogLevel.Warning, "No certificates can be ordered from {Directory}, which is tried again at {RetryAt:u}: {Reason}")]
    public static partial void AuthorityFailed(this ILogger log, string directory, DateTimeOffset retryAt, string reason);

    [LoggerMessage(5, LogLevel.Warning, "The certificate of {Host} is valid only until {Ends:u}: \"orch route ls\" shows the reason")]
    public static partial void CertificateEnds(this ILogger log, string host, DateTimeOffset ends);

    [LoggerMessage(6, LogLevel.Warning, "The TXT record that proved {Host} may still be in its zone: {Reason}")]
    public static partial void RecordLeft(this ILogger log, string host, string reason);

    [LoggerMessage(7, LogLevel.Information, "The authority has not suggested when to renew {Host}, so the planned time stays: {Reason}")]
    public static partial void NoRenewalWindow(this ILogger log, string host, string reason);

    [LoggerMessage(8, LogLevel.Error, "A step toward a certificate has failed unexpectedly for {Subject}")]
    public static partial void StepThrew(this ILogger log, Exception failure, string subject);

    [LoggerMessage(9, LogLevel.Warning, "The authority is asked to validate {Host}, although the proxy on {Nodes} lacks its challenge")]
    public static partial void ProxySkipped(this ILogger log, string host, string nodes);
}
