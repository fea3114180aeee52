using Google.Protobuf;
using Orchestrator.Daemon.Metrics.Otlp.Messages;

namespace Orchestrator.Daemon.Metrics.Otlp;

/// <summary>The result of sending a report.</summary>
/// <param name="Problem">Null: the collector has taken everything.</param>
/// <param name="RetryAfter">The delay that the collector asks for before the next report.</param>
internal sealed record ExportOutcome(string? Problem, TimeSpan? RetryAfter = null)
{
    private const int MaxMessageLength = 300;

    /// <param name="body">The response's body, if it is Protocol Buffers.</param>
    /// <param name="location">The target of a redirect.</param>
    internal static ExportOutcome FromResponse(int status, byte[] body, Uri? location, TimeSpan? retryAfter) => status switch
    {
        >= 200 and < 300 => new(Rejected(Read(ExportMetricsServiceResponse.Parser, body)?.PartialSuccess)),
        // The next address could be an untrusted server's, and the headers contain secrets.
        >= 300 and < 400 => new($"it redirects to {location}, which orch does not follow: set that address", retryAfter),
        _ => new($"it answered with status {status}{After(Read(Status.Parser, body)?.Message)}", retryAfter),
    };

    private static string? Rejected(ExportMetricsPartialSuccess? part) => part switch
    {
        { RejectedDataPoints: > 0 } => $"it rejected {part.RejectedDataPoints} values{After(part.ErrorMessage)}",
        { ErrorMessage.Length: > 0 } => $"it took them with a warning{After(part.ErrorMessage)}",
        _ => null,
    };

    private static string After(string? message) =>
        string.IsNullOrWhiteSpace(message) ? "" : $": {(message.Length > MaxMessageLength ? $"{message[..MaxMessageLength]}…" : message)}";

    /// <summary>Null if the body is something else. The status says enough then.</summary>
    private static T? Read<T>(MessageParser<T> parser, byte[] body)
        where T : class, IMessage<T>
    {
        try
        {
            return parser.ParseFrom(body);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
