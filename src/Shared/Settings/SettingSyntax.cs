using System.Globalization;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Settings;

/// <summary>The YAML form of a key's value in a stack file.</summary>
public enum SettingShape
{
    Text,
    Number,

    /// <summary>Files and flags may also count days and weeks, which labels lack.</summary>
    Duration,

    /// <summary>A boolean or a text.</summary>
    Word,

    /// <summary>A <see cref="Word"/>, or a list of texts. Each item is one value of the key.</summary>
    List,

    /// <summary>A line for the shell, or a list of words, whose text is a JSON array. With keys below it, it is their short form.</summary>
    Command,

    /// <summary>A mapping whose names the user chooses.</summary>
    Pairs,

    /// <summary>A mapping of the keys below this one.</summary>
    Mapping,

    /// <summary>A <see cref="Mapping"/>, or a text as its short form.</summary>
    TextOrMapping,

    /// <summary>A list of mappings of the keys below this one. Its text is that of <see cref="SettingItems"/>.</summary>
    Mappings,
}

/// <summary>The texts that a key takes.</summary>
/// <param name="Expected">Completes "must be".</param>
public record SettingSyntax(SettingShape Shape, string Expected)
{
    /// <summary>The name of the value in a flag's help.</summary>
    public string Placeholder { get; init; } = "string";

    /// <summary>From a subject and a text, a better message than <see cref="Expected"/> makes; null if it finds no mistake.</summary>
    public Func<string, string, string?>? Explain { get; init; }

    public virtual bool IsValid(string text) => true;

    /// <summary>The message for a text that is not valid.</summary>
    public string Describe(string subject, string text) => Explain?.Invoke(subject, text) ?? $"{subject} must be {Expected}, not '{text}'";

    /// <summary>Null if the text is valid.</summary>
    public string? Check(string subject, string text) => IsValid(text) ? Explain?.Invoke(subject, text) : Describe(subject, text);

    internal static SettingSyntax<string?> Text(string expected = "a string") => new(SettingShape.Text, expected, t => t, t => t);

    internal static SettingSyntax<int?> Count(int min, int max = int.MaxValue) =>
        new(SettingShape.Number, $"a whole number from {min}" + (max < int.MaxValue ? $" to {max}" : ""), ParseCount, n => $"{n}")
        {
            Placeholder = "uint", IsInRange = n => n >= min && n <= max,
        };

    /// <summary>Zero is the default, and has no text.</summary>
    internal static SettingSyntax<TimeSpan?> Duration(string expected, Func<TimeSpan?, bool> isInRange) =>
        new(SettingShape.Duration, expected, t => GoDuration.Parse(t), t => t is { Ticks: not 0 } time ? GoDuration.Format(time) : null)
        {
            Placeholder = "duration", IsInRange = isInRange,
        };

    /// <summary>The value is the index of a word, so they have the order of an enumeration. The default, 0, has no text.</summary>
    internal static SettingSyntax<int?> Choice(StringComparison comparison, params string[] words) => new(
        SettingShape.Text, $"{string.Join(", ", words[..^1])} or {words[^1]}",
        text => Array.FindIndex(words, word => word.Equals(text, comparison)) is >= 0 and var index ? index : null,
        index => index is > 0 and var other ? words[other] : null);

    internal static int? ParseCount(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) ? count : null;
}

/// <summary>The texts that a key takes, with their values.</summary>
/// <param name="Parse">Null for a text without a value. Apply reads labels with it, so another result needs a capability.</param>
/// <param name="Format">The text of a value that is not null; null for a default.</param>
internal sealed record SettingSyntax<TValue>(SettingShape Shape, string Expected, Func<string, TValue> Parse, Func<TValue, string?> Format)
    : SettingSyntax(Shape, Expected)
{
    /// <summary>Only requests are checked with it, so it may change without a capability.</summary>
    internal Func<TValue, bool> IsInRange { get; init; } = static _ => true;

    public override bool IsValid(string text) => Parse(text) is { } value && IsInRange(value);
}
