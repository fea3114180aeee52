using System.Globalization;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Reads the keys of one mapping, each with its type, and finally reports the keys that were not read.</summary>
/// <param name="subject">The path of the mapping, as in <c>services.web.deploy</c>.</param>
internal sealed partial class MapReader(MappingNode map, string subject, ProblemList problems, ScalarTypes types)
{
    private readonly HashSet<string> known = new(StringComparer.Ordinal);

    internal MapReader(MappingNode map, string subject, ProblemList problems)
        : this(map, subject, problems, new ScalarTypes())
    {
    }

    internal SourceLocation At => map.At;

    internal string Subject => subject;

    internal ProblemList Problems => problems;

    internal IEnumerable<MappingEntry> Entries => map.Entries;

    /// <summary>Marks the key as known and returns its value; null if the key is absent or empty.</summary>
    internal ComposeNode? Take(string key)
    {
        known.Add(key);
        return map.Find(key)?.Value is { } value and not ScalarNode { IsEmpty: true } ? value : null;
    }

    /// <summary>Like <see cref="Take(string)"/>, and records the type of the value.</summary>
    private ComposeNode? Take(string key, ScalarType type)
    {
        types.Record(PathOf(key), type);
        return Take(key);
    }

    /// <summary>A reader for a mapping inside this one: the value of the key, or an item of the list there.</summary>
    internal MapReader Nested(MappingNode inner, string key) => new(inner, PathOf(key), problems, types);

    private string PathOf(string key) => ScalarTypes.Join(subject, key);

    internal SourceLocation? LocationOf(string key) => map.Find(key)?.At;

    /// <summary>
    /// The location of a named pair in the key's value, in either form of pairs; the location of the key if there is no such pair.
    /// </summary>
    internal SourceLocation LocationWithin(string key, string name) => map.Find(key) switch
    {
        { Value: MappingNode pairs } when pairs.Find(name) is { } pair => pair.At,
        { Value: SequenceNode list } when list.Items.OfType<ScalarNode>().FirstOrDefault(i => Split(i, '=').Name == name) is { } pair =>
            pair.At,
        { } entry => entry.At,
        null => map.At,
    };

    /// <summary>Whether the value of one of the keys has a problem. What is missing because of it is then not another problem.</summary>
    internal bool IsRefused(params ReadOnlySpan<string> keys)
    {
        foreach (var key in keys)
        {
            if (map.Find(key) is { } entry && problems.Has(entry.Value))
                return true;
        }

        return false;
    }

    /// <summary>Whether a key that is needed is absent or empty, as after an unset variable, and no problem says why.</summary>
    internal bool Lacks(string key) => Take(key) is null && !IsRefused(key);

    /// <summary>Reports a key that compose knows and orch does not support.</summary>
    internal void Refuse(string key, string sentence)
    {
        known.Add(key);
        if (map.Find(key) is { } entry && entry.Value is not ScalarNode { IsEmpty: true })
            problems.Add(entry.At, $"{PathOf(key)} {sentence}");
    }

    /// <summary>Says why the key has no effect, if it is set.</summary>
    internal void WarnOfIgnored(string key, string reason)
    {
        if (Take(key) is not null)
            problems.WarnOfIgnored(map.Find(key)!.At, PathOf(key), reason);
    }

    internal void Wrong(ComposeNode node, string key, string expected) =>
        problems.Add(node.At, $"{PathOf(key)} must be {expected}, not {node.Kind}");

    internal string? Text(string key)
    {
        switch (Take(key, ScalarType.Text))
        {
            case null:
                return null;
            case ScalarNode { IsBoolean: false, IsNumber: false } scalar:
                return scalar.Text;
            case ScalarNode scalar:
                problems.Add(scalar.At, $"{PathOf(key)} must be a string, not {scalar.Kind}: write \"{scalar.Text}\" if you mean it");
                return null;
            case var node:
                Wrong(node, key, "a string");
                return null;
        }
    }

    /// <summary>A string that may be written as a number, as in <c>user: 1000</c>.</summary>
    internal string? TextOrNumber(string key) => Scalar(key, ScalarType.Text);

    /// <summary>Like <see cref="TextOrNumber"/>, but other readers of the file expect a number without quotes.</summary>
    internal string? NumberOrText(string key) => Scalar(key, ScalarType.Number);

    private string? Scalar(string key, ScalarType type)
    {
        switch (Take(key, type))
        {
            case null:
                return null;
            case ScalarNode scalar:
                return scalar.Text;
            case var node:
                Wrong(node, key, "a string");
                return null;
        }
    }

    internal string? OneOf(string key, params ReadOnlySpan<string> allowed)
    {
        if (TextOrNumber(key) is not { } text)
            return null;
        if (allowed.Contains(text))
            return text;
        var hint = Spelling.Nearest(text, allowed.ToArray()) is { } near ? $" (did you mean '{near}'?)" : "";
        problems.Add(Take(key)!.At,
            $"{PathOf(key)} must be {(allowed.Length == 1 ? "" : "one of ")}{string.Join(", ", allowed.ToArray())}, not '{text}'{hint}");
        return null;
    }

    internal bool? Flag(string key)
    {
        switch (Take(key, ScalarType.Boolean))
        {
            case null:
                return null;
            case ScalarNode scalar when Boolean(scalar.Text) is { } value:
                return value;
            case var node:
                Wrong(node, key, "true or false");
                return null;
        }
    }

    internal static bool? Boolean(string text) => text.ToLowerInvariant() switch
    {
        "true" or "yes" or "on" or "y" => true,
        "false" or "no" or "off" or "n" => false,
        _ => null,
    };

    internal ulong? Count(string key) => Integer(key) switch
    {
        null => null,
        >= 0 and var count => (ulong)count,
        _ => Refused(key, "must be a whole number, 0 or greater"),
    };

    private ulong? Refused(string key, string what)
    {
        problems.Add(Take(key)!.At, $"{PathOf(key)} {what}");
        return null;
    }

    internal long? Integer(string key)
    {
        switch (Take(key, ScalarType.Number))
        {
            case null:
                return null;
            case ScalarNode scalar when long.TryParse(
                scalar.Text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value):
                return value;
            case ScalarNode scalar:
                problems.Add(scalar.At, $"{PathOf(key)} must be a whole number, not '{scalar.Text}'");
                return null;
            case var node:
                Wrong(node, key, "a whole number");
                return null;
        }
    }

    internal double? Ratio(string key)
    {
        switch (Take(key, ScalarType.Number))
        {
            case null:
                return null;
            case ScalarNode scalar when double.TryParse(scalar.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
                && value is >= 0 and <= 1:
                return value;
            case var node:
                Wrong(node, key, "a number from 0 to 1");
                return null;
        }
    }

    internal T? Parse<T>(string key, Func<string, Parsed<T>> parse, ScalarType type = ScalarType.Text) where T : struct
    {
        switch (Take(key, type))
        {
            case null:
                return null;
            case ScalarNode scalar:
                var parsed = parse(scalar.Text);
                if (parsed.Error is null)
                    return parsed.Value;
                problems.Add(scalar.At, $"{PathOf(key)}: {parsed.Error}");
                return null;
            case var node:
                Wrong(node, key, "a string");
                return null;
        }
    }

    internal TimeSpan? Duration(string key)
    {
        var value = Parse(key, GoDurations.Parse);
        if (value is not { Ticks: < 0 })
            return value;
        problems.Add(Take(key)!.At, $"{PathOf(key)} must not be negative");
        return null;
    }

    internal long? Bytes(string key) => Parse(key, ByteSizes.Parse);

    internal long? Cpus(string key) => Parse(key, CpuAmounts.Parse);

    internal MapReader? Map(string key)
    {
        switch (Take(key))
        {
            case null:
                return null;
            case MappingNode inner:
                return Nested(inner, key);
            case var node:
                Wrong(node, key, "a mapping");
                return null;
        }
    }

    /// <summary>The entries of a section such as <c>services</c>. The user chooses their keys, so one may begin with <c>x-</c>.</summary>
    internal List<MappingEntry> ListNamed()
    {
        if (map.Find(ComposeNames.Extension) is { } misplaced)
            problems.Warn($"{misplaced.At}: '{PathOf(misplaced.Key)}' is ignored: indent it under one of the {subject}");
        return [.. map.Entries.Where(entry => entry.Key != ComposeNames.Extension)];
    }

    /// <summary>The entries whose keys do not begin with <c>x-</c>. It warns of the others if they were probably meant for orch.</summary>
    private List<MappingEntry> WithoutExtensions()
    {
        var byKind = map.Entries.ToLookup(entry => entry.Key.StartsWith("x-", StringComparison.Ordinal));
        foreach (var entry in byKind[true].Where(entry => !known.Contains(entry.Key)))
        {
            var key = entry.Key.ToLowerInvariant();
            if (entry.Key == ComposeNames.Extension)
                problems.Warn($"{entry.At}: '{PathOf(entry.Key)}' is ignored: indent it under one of the {subject}");
            else if (key.StartsWith(ComposeNames.Extension + ".", StringComparison.Ordinal) || IsNearExtension(key))
                problems.Warn($"{entry.At}: '{PathOf(entry.Key)}' is ignored, did you mean '{ComposeNames.Extension}'?");
        }

        return [.. byKind[false]];

        // The first word's length decides the distance that is allowed: two edits.
        static bool IsNearExtension(string key) => Spelling.Nearest(ComposeNames.Extension, [key]) is not null;
    }

    /// <summary>Reports the keys that were not read. Keys that begin with <c>x-</c> are the user's own, except orch's.</summary>
    internal void Close()
    {
        if (!known.Contains(ComposeNames.Extension))
            Map(ComposeNames.Extension)?.Close(); // it has no setting here, and a misplaced one must not be ignored
        foreach (var entry in WithoutExtensions().Where(entry => !known.Contains(entry.Key)))
        {
            var hint = problems.Suggest(entry.Key, known);
            var where = subject.Length == 0 ? "" : $" in {subject}";
            problems.Add(entry.At, $"unknown key '{entry.Key}'{where}{hint}");
        }
    }
}
