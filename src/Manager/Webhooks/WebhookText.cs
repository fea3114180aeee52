using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Webhooks;

/// <summary>Writes a notification for a person: a title and one line for each alert.</summary>
internal static class WebhookText
{
    private const int MaxLines = 20;

    /// <summary>The bytes that are kept free for the last line.</summary>
    private const int Reserve = 60;

    internal static string Title(WebhookMessage message)
    {
        var content = message.Content;
        var (firing, resolved) = (content.Firing.Count + content.MoreFiring, content.Resolved.Count + content.MoreResolved);
        return $"[{message.ClusterName}] " + (firing, resolved) switch
        {
            (0, 0) => "Test",
            (1, 0) => $"{Label(content.Firing[0])}: {content.Firing[0].Summary}",
            (0, 1) => $"Resolved: {content.Resolved[0].Summary}",
            (_, 0) => FormattableString.Invariant($"{firing} alerts"),
            (0, _) => FormattableString.Invariant($"{resolved} alerts resolved"),
            _ => FormattableString.Invariant($"{firing} firing, {resolved} resolved"),
        };
    }

    /// <param name="escape">Keeps the receiver from reading a line as markup.</param>
    /// <param name="maxBytes">The receiver's limit. A line is left out as a whole, so no escape is cut.</param>
    internal static string Body(WebhookMessage message, Func<string, string> escape, int maxBytes)
    {
        var content = message.Content;
        var lines = content switch
        {
            { Firing: [], Resolved: [] } => ["The cluster's alerts will arrive here."],
            { Firing: [var only], Resolved: [] } => [.. new[] { only.Reason, only.Advice, only.Command }.OfType<string>()],
            { Firing: [], Resolved: [var only] } => [$"It lasted {Duration(only)}."],
            _ => content.Firing.Select(alert => $"{Label(alert)}: {alert.Summary}: {alert.Reason}")
                .Concat(content.Resolved.Select(alert => $"Resolved after {Duration(alert)}: {alert.Summary}")).ToList(),
        };
        var free = maxBytes - Reserve;
        var shown = lines.Take(MaxLines).Select(line => escape(TimeText.Round(line, TimeZoneInfo.Utc, content.At)))
            .TakeWhile(line => (free -= Encoding.UTF8.GetByteCount(line) + 1) >= 0).ToList();
        if (lines.Count - shown.Count + content.MoreFiring + content.MoreResolved is > 0 and var more)
            shown.Add(string.Create(CultureInfo.InvariantCulture, $"and {more} more: see orch alert ls"));
        return string.Join('\n', shown);
    }

    private static string Label(Alert alert) => $"{char.ToUpperInvariant(alert.Severity[0])}{alert.Severity[1..]}";

    private static string Duration(Alert alert) => HumanDuration.Format((alert.Until ?? alert.Since) - alert.Since).ToLowerInvariant();
}
