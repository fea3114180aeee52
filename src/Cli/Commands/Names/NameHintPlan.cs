using System.Text.RegularExpressions;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Names;

/// <summary>A name that an error reports as unknown.</summary>
/// <param name="Noun">Its kind, spelled as the arguments of commands are: <c>SERVICE</c>.</param>
internal sealed record MissingName(string Noun, string Name);

/// <summary>Finds the objects that an unknown name probably means.</summary>
internal static partial class NameHintPlan
{
    private const int MaxOffers = 5;

    /// <summary>The Engine API has no error codes, so its words say which name is unknown. Null for other errors.</summary>
    internal static MissingName? Parse(string error) => NotFound().Match(error) is { Success: true } match
        ? new(match.Groups["noun"].Value.ToUpperInvariant() is var noun and not "OBJECT" ? noun : "NAME", match.Groups["name"].Value)
        : null;

    /// <summary>The names that are this one with a stack's prefix or with a tag; else the nearest name.</summary>
    internal static IReadOnlyList<string> Candidates(MissingName missing, IReadOnlyList<string> known)
    {
        var name = missing.Name;
        if (known.Contains(name, StringComparer.Ordinal))
            return []; // it exists, so the error has another cause
        var bare = missing.Noun == "IMAGE" && name.EndsWith(":latest", StringComparison.Ordinal) ? name[..^":latest".Length] : name;
        List<string> complete = [.. known.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).Where(k =>
            k.EndsWith($"_{name}", StringComparison.Ordinal) || k.StartsWith($"{bare}:", StringComparison.Ordinal)
            || k.Equals(name, StringComparison.OrdinalIgnoreCase))];
        if (complete.Count > 0)
            return complete;

        // A common prefix or tag would make all names of a stack, or all images, look alike.
        var word = Spelling.Nearest(Stem(name), known.Select(Stem));
        var alike = known.Where(k => Stem(k) == word).ToList();
        return (Spelling.Nearest(name, alike) ?? (alike is [var only] && Stem(name) == name ? only : null)) is { } near ? [near] : [];

        string Stem(string text) => missing.Noun == "IMAGE" ? text.Split(':')[0] : text[(text.IndexOf('_') + 1)..];
    }

    /// <summary>Null without names.</summary>
    internal static string? Offer(IReadOnlyList<string> names) => names.Count == 0 ? null : $"Did you mean {List(names)}?";

    internal static string List(IReadOnlyList<string> names) => ControlCharacters.Escape(names switch
    {
        [var only] => only,
        { Count: > MaxOffers } => $"{string.Join(", ", names.Take(MaxOffers))} or one of {names.Count - MaxOffers} more",
        _ => $"{string.Join(", ", names.SkipLast(1))} or {names[^1]}",
    });

    [GeneratedRegex(
        @"\b(?<noun>service|node|network|secret|config|stack|volume) (?<name>\S+) not found"
        + @"|No such (?<noun>container|image|object): (?<name>\S+)$|no such task or (?<noun>service): (?<name>\S+)"
        + @"|get (?<name>\S+): no such (?<noun>volume)|othing found in (?<noun>stack): (?<name>\S+)"
        + @"|(?<noun>secret|config) not found: (?<name>\S+)",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant)]
    private static partial Regex NotFound();
}
