using System.Globalization;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Shared.Changes;

/// <summary>
/// Gives each variable a marker in place of its value. A marker is valid where the value is: as a port or a count if the value is a small
/// number, and otherwise as a word, a host name or a tag. So it survives the conversions between a stack file and a spec.
/// </summary>
public sealed class VariableMarkers
{
    private const int First = 60_000, Last = 65_535, Digits = 5;
    private const string Prefix = "orch";

    private readonly Dictionary<string, string> byName = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> names = new(StringComparer.Ordinal);

    /// <param name="text">The text with the real values. No marker occurs in it.</param>
    public VariableMarkers(IEnumerable<KeyValuePair<string, string>> values, string text)
    {
        using var free = Enumerable.Range(First, Last - First + 1).Select(number => number.ToString(CultureInfo.InvariantCulture))
            .Where(number => !text.Contains(number, StringComparison.Ordinal)).GetEnumerator();
        foreach (var (name, value) in values)
        {
            if (byName.ContainsKey(name) || !free.MoveNext())
                continue;
            var isNumber = value.Length is > 0 and <= Digits && value.All(char.IsAsciiDigit);
            names[byName[name] = isNumber ? free.Current : Prefix + free.Current] = name;
        }
    }

    /// <summary>Null if the variable has none.</summary>
    public string? MarkerOf(string name) => byName.GetValueOrDefault(name);

    /// <summary>The text, with its markers as the spans.</summary>
    public FilledText Find(string text)
    {
        var spans = new List<VariableSpan>();
        for (var at = 0; at < text.Length; at++)
        {
            var length = text.AsSpan(at).StartsWith(Prefix, StringComparison.Ordinal) ? Prefix.Length + Digits : Digits;
            var mayBeMarker = (length > Digits || char.IsAsciiDigit(text[at])) && at + length <= text.Length;
            if (mayBeMarker && names.TryGetValue(text.Substring(at, length), out var name))
            {
                spans.Add(new(name, at, length));
                at += length - 1;
            }
        }

        return new(text, spans);
    }
}
