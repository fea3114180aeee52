using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Verdicts;

/// <summary>
/// Limits on the conditions that the cluster's state holds for one node. The node applies them, and the leader applies them again.
/// </summary>
public static class ConditionLimits
{
    public const int MaxCount = 32;
    public const int MaxPerType = 8;
    public const int MaxTypeLength = 64;
    public const int MaxSubjectLength = 200;
    public const int MaxMessageLength = 1000;

    /// <summary>The subject of the condition that stands for those beyond <see cref="MaxPerType"/>.</summary>
    private const string Overflow = "…";

    /// <summary>Returns the conditions within the limits, ordered by type and subject, each text as one printable line.</summary>
    public static IReadOnlyList<NodeCondition> Apply(IEnumerable<NodeCondition?> conditions) =>
    [
        .. conditions.OfType<NodeCondition>()
            .Select(c => c with
            {
                Type = Line(c.Type, MaxTypeLength),
                Subject = Line(c.Subject, MaxSubjectLength),
                Message = Line(c.Message, MaxMessageLength),
            })
            .DistinctBy(c => (c.Type, c.Subject)).GroupBy(c => c.Type, StringComparer.Ordinal)
            .SelectMany(type => Capped([.. type.OrderBy(c => c.Subject, StringComparer.Ordinal)]).Index())
            .OrderBy(ranked => ranked.Index).Take(MaxCount) // every type gets a place before any gets a second one
            .Select(ranked => ranked.Item).OrderBy(c => c.Type, StringComparer.Ordinal).ThenBy(c => c.Subject, StringComparer.Ordinal),
    ];

    private static List<NodeCondition> Capped(List<NodeCondition> ofType)
    {
        if (ofType.Count <= MaxPerType)
            return ofType;
        var rest = ofType[(MaxPerType - 1)..];
        var message = string.Create(
            CultureInfo.InvariantCulture, $"{rest.Count} more conditions of type {rest[0].Type}: \"orch info\" on the node lists them");
        return [.. ofType[..(MaxPerType - 1)], rest[0] with { Subject = Overflow, Message = message, Since = rest.Min(c => c.Since) }];
    }

    private static string Line(string text, int maxLength)
    {
        var line = new StringBuilder();
        var limit = text.Length > maxLength ? maxLength - 1 : maxLength;
        foreach (var rune in text.EnumerateRunes())
        {
            if (line.Length + rune.Utf16SequenceLength > limit)
                return line.Append('…').ToString();
            line.Append(Rune.IsControl(rune) || Rune.GetUnicodeCategory(rune) == UnicodeCategory.Format ? " " : rune.ToString());
        }

        return line.ToString();
    }
}
