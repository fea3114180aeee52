using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands;

/// <summary>
/// The value of a flag of the form <c>key=value,key=value</c>. A flag reads every key that it knows, and then calls <see cref="Check"/>,
/// which reports all problems at once. As in the docker client, keys ignore case and the last of repeated keys counts.
/// </summary>
internal sealed class FlagFields(string flag, string text, IReadOnlyList<CsvField> fields)
{
    private readonly List<string> known = [];
    private readonly List<string> problems = [];

    internal FlagFields(string flag, string text) : this(flag, text, Split(flag, text))
    {
    }

    /// <summary>For a flag whose keys are not a fixed set. The message does not repeat the text, which may hold a credential.</summary>
    /// <exception cref="CommandException">The text has no field, or a quote is not closed.</exception>
    internal static List<CsvField> Split(string flag, string text) => CsvField.Split(text) switch
    {
        [] => throw new CommandException($"invalid argument '{text}' for {flag}: it is empty"),
        [.., { IsUnclosed: true } last] => throw new CommandException($"{flag}: the field '{last.Key}' is missing a closing double quote"),
        var all => all,
    };

    /// <summary>The values of a key and its aliases, in their order. A key alone has the empty value.</summary>
    internal List<string> All(params string[] keys) => Find(keys).ConvertAll(one => one.Value ?? "");

    internal string? Get(params string[] keys) => All(keys).LastOrDefault();

    internal string? Once(string key) => All(key) is [_, _, ..] ? Fail($"'{key}' is given twice") : Get(key);

    internal string Required(params string[] keys) => (Get(keys) is { Length: > 0 } value ? value : Fail($"{keys[0]} is required")) ?? "";

    internal string? OneOf(string key, params string[] allowed) => Get(key) is not { } value ? null
        : allowed.Contains(value) ? value
        : Fail($"{key} is '{value}': use one of {string.Join(", ", allowed)}");

    /// <summary>A key alone means true.</summary>
    internal bool Switch(params string[] keys) => Find(keys).LastOrDefault() is { } last && last.Value switch
    {
        null or "true" or "1" => true,
        "false" or "0" => false,
        var other => Fail($"{last.Key} is '{other}': use true or false") is not null,
    };

    /// <summary>The values of a repeated key, each of which is <c>NAME=VALUE</c>.</summary>
    internal SortedDictionary<string, string> Pairs(string key)
    {
        var pairs = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var pair in All(key).Select(value => new CsvField(value)))
        {
            pairs[pair.Key] = pair.Value ?? "";
            if (pair.Key.Length == 0)
                Fail($"{key} is '{pair.Text}': write {key}=NAME=VALUE");
        }

        return pairs;
    }

    /// <summary>The default value if the key is missing or wrong.</summary>
    internal T? Parse<T>(string key, Func<string, Parsed<T>> parse)
    {
        if (Get(key) is not { } value)
            return default;
        var parsed = parse(value);
        if (parsed.Error is not null)
            Fail($"{key}: {parsed.Error}");
        return parsed.Value;
    }

    /// <summary>Records a problem, and returns null as the missing value.</summary>
    internal string? Fail(string problem)
    {
        problems.Add(problem);
        return null;
    }

    /// <exception cref="CommandException">A problem was recorded, or a field has a key that nobody has read.</exception>
    internal void Check()
    {
        List<string> all = [.. fields.Where(one => !IsNamed(one, known)).Select(Unknown), .. problems];
        if (all.Count > 0)
            throw new CommandException($"invalid argument '{text}' for {flag}: {string.Join("; ", all)}");

        string Unknown(CsvField one) => one.Value is null
            ? $"invalid field '{one.Key}' must be a key=value pair"
            : $"invalid field '{one.Key}': use one of {string.Join(", ", known.Distinct(StringComparer.Ordinal))}";
    }

    private static bool IsNamed(CsvField one, IEnumerable<string> keys) => keys.Contains(one.Key.Trim(), StringComparer.OrdinalIgnoreCase);

    private List<CsvField> Find(string[] keys)
    {
        known.AddRange(keys);
        return [.. fields.Where(one => IsNamed(one, keys))];
    }
}
