using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Alerts;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Problems;

/// <summary>Renders a problem as an alert.</summary>
internal static partial class AlertText
{
    private const int MaxSummaryLength = 200, MaxReasonLength = 400, MaxEffectsLength = 800;

    internal static Alert From(ClusterProblem problem, DateTimeOffset since)
    {
        var texts = problem.Rendered();
        var reason = problem.Argument("givenUp") is { } why ? $"{texts.Message}; not tried again: {why}" : texts.Message;
        var effects = problem.Effects is { } lines ? $". As a result, {string.Join("; ", lines)}" : "";
        return new()
        {
            Key = problem.Key, Code = problem.Code, Name = OneLine(problem.Subject, MaxSummaryLength), Since = since,
            Summary = OneLine(texts.Summary ?? "", MaxSummaryLength),
            Reason = OneLine(reason ?? "", MaxReasonLength) + OneLine(effects, MaxEffectsLength),
            Advice = texts.Advice is { } advice ? OneLine(advice, MaxReasonLength) : null,
            Command = texts.Command is { } command ? OneLine(command, MaxReasonLength) : null,
            IsCritical = problem.Severity == ProblemSeverity.Critical, IsConfidential = problem.IsConfidential,
        };
    }

    /// <summary>The text leaves the cluster, so passwords in URLs are hidden. No character may break or reverse a line.</summary>
    private static string OneLine(string text, int maxLength)
    {
        var line = new StringBuilder();
        foreach (var rune in UrlLogin().Replace(text, "://(hidden)@").EnumerateRunes())
        {
            if (line.Length + rune.Utf16SequenceLength >= maxLength)
                return line.Append('…').ToString();
            var isControl = Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;
            line.Append(isControl ? " " : rune.ToString());
        }

        return line.ToString();
    }

    [GeneratedRegex(@"://[^\s/]{1,512}@", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex UrlLogin();
}
