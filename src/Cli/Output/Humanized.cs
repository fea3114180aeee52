using System.Globalization;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Output;

/// <summary>Times and sizes in docker's words (github.com/docker/go-units).</summary>
internal static partial class Humanized
{
    internal static string Ago(DateTimeOffset then, DateTimeOffset now) => HumanDuration.Format(now - then) + " ago";

    /// <summary>Abbreviates the durations in a text: <c>Up 3 minutes</c> becomes <c>Up 3m</c>.</summary>
    internal static string Abbreviate(string text) => Duration().Replace(text, match =>
        (match.Groups["count"].Success ? match.Groups["count"].Value : match.Groups["less"].Success ? "<1" : "1")
        + (match.Groups["unit"].Value is var unit and not "month" ? unit[..1] : "mo"));

    /// <summary><c>1 tag</c>, <c>2 tags</c>.</summary>
    /// <param name="plural">Null: the noun with an s.</param>
    internal static string Count(long count, string noun, string? plural = null) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {(count == 1 ? noun : plural ?? noun + "s")}");

    /// <summary>As Go prints a duration: <c>1m30s</c>, <c>1.5s</c>, <c>200ms</c>.</summary>
    internal static string Span(TimeSpan span) => GoDuration.Format(span);

    /// <summary>Units of 1000, as for images: <c>12.3MB</c>.</summary>
    internal static string Size(long bytes) => HumanSize.FormatDecimal(bytes);

    /// <summary>Like <see cref="Size"/> with one more digit, as for reclaimed space: <c>1.093MB</c>.</summary>
    internal static string Size4(long bytes) => HumanSize.FormatDecimal(bytes, digits: 4);

    /// <summary>Units of 1024, as for memory: <c>7.775GiB</c>.</summary>
    internal static string BinarySize(long bytes) => HumanSize.FormatBinary(bytes);

    [GeneratedRegex(@"((?<count>\d+)|[Aa]bout an?|(?<less>[Ll]ess than a)) (?<unit>second|minute|hour|day|week|month|year)s?\b",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant)]
    private static partial Regex Duration();
}
