using System.Globalization;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.State;

/// <summary>The one description of an <see cref="AuditRecord"/>: for <c>GET /orch/audit</c> and for the daemon's log.</summary>
internal static partial class AuditEvents
{
    internal static EventMessage Describe(AuditRecord record)
    {
        (string Key, string? Value)[] attributes =
        [
            ("by", record.By), ("address", record.ClientAddress), ("name", record.Name), ("stack", record.Stack),
            ("command", record.Command), ("detail", record.Detail), ("keys", record.Keys),
            ("version", record.Index > 0 ? record.Index.ToString(CultureInfo.InvariantCulture) : null),
        ];
        return new()
        {
            Type = record.Type,
            Action = record.Action,
            Scope = "swarm",
            Time = record.At.ToUnixTimeSeconds(),
            TimeNano = ApiTimes.UnixNanoseconds(record.At),
            Actor = new()
            {
                Id = record.Id,
                Attributes = attributes.Where(one => one.Value is not null)
                    .ToDictionary(one => one.Key, one => one.Value!, StringComparer.Ordinal),
            },
        };
    }

    /// <param name="log">Of the category <see cref="Shared.Hosting.LogFilter.AuditCategory"/>.</param>
    internal static void Write(ILogger log, AuditRecord record)
    {
        var text = EventText.Describe(Describe(record));
        Recorded(log, record.Action == AuditRecord.Refuse ? LogLevel.Warning : LogLevel.Information, text);
    }

    [LoggerMessage(EventId = 9, Message = "{Record}")]
    private static partial void Recorded(ILogger log, LogLevel level, string record);
}
