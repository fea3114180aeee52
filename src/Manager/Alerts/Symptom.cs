using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Alerts;

namespace Orchestrator.Manager.Alerts;

/// <summary>A problem that the state shows at this moment. It becomes an <see cref="Alert"/> if it lasts.</summary>
internal sealed partial record Symptom(string Key, string Name, string Summary, string Reason)
{
    private const int MaxSummaryLength = 200, MaxReasonLength = 400;

    internal bool IsCritical { get; init; }

    /// <summary>It fires no alert, but keeps one from being resolved: the problem is hidden, and has not been seen to end.</summary>
    internal bool IsInconclusive { get; private init; }

    internal static Symptom Inconclusive(string key) => new(key, "", "", "") { IsInconclusive = true };

    internal Alert ToAlert(DateTimeOffset since) => new()
    {
        Key = Key, Name = OneLine(Name, MaxSummaryLength), Summary = OneLine(Summary, MaxSummaryLength),
        Reason = OneLine(Reason, MaxReasonLength), IsCritical = IsCritical, Since = since,
    };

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
