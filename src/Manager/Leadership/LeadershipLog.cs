using Microsoft.Extensions.Logging;

namespace Orchestrator.Manager.Leadership;

internal static partial class LeadershipLog
{
    [LoggerMessage(1, LogLevel.Information, "This manager leads in term {Term}")]
    public static partial void Leads(this ILogger log, ulong term);

    [LoggerMessage(2, LogLevel.Warning, "This manager no longer leads (term {Term})")]
    public static partial void LeadsNoMore(this ILogger log, ulong term);
}
