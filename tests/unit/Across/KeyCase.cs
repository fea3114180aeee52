using Orchestrator.Tests.Unit.Manual;

namespace Orchestrator.Tests.Unit.Across;

/// <summary>One key of a stack file with two values, from <c>key-samples.txt</c>, which describes its format.</summary>
/// <param name="Second">Null for a key with only one value beside its default.</param>
/// <param name="Siblings">The other keys that the key's mappings need, by the path of each mapping.</param>
/// <param name="Context">A file that the key needs.</param>
internal sealed record KeyCase(string Path, string First, string? Second, IReadOnlyDictionary<string, string> Siblings, string Context)
{
    /// <summary>The beginnings of the keys that the client uses up, so that the cluster sees only their effect on other keys.</summary>
    internal static List<string> ClientKeys { get; } = [];

    internal static Dictionary<string, KeyCase> All { get; } = Read();

    /// <param name="value">Null: the file lacks the key, and its whole mapping if that cannot do without the key.</param>
    internal string ToFile(string? value)
    {
        var keys = Path.Split('.');
        for (var i = keys.Length - 1; i >= 0; i--)
        {
            var key = keys[i].Replace("[]", "", StringComparison.Ordinal);
            var siblings = Siblings.GetValueOrDefault(string.Join('.', keys[..i]), "").Split("; ", StringSplitOptions.RemoveEmptyEntries);
            var others = siblings.Where(sibling => !sibling.StartsWith($"{key}:", StringComparison.Ordinal)).ToList();
            if (value is not null)
                others.Add(key == keys[i] ? $"{NameOf(keys, i)}: {value}" : $"{key}: [{value}]");
            value = others.Count < Math.Max(siblings.Length, 1) ? null : $"{{{string.Join(", ", others)}}}";
        }

        return value ?? "{}";
    }

    private static string NameOf(string[] keys, int index) => keys[index] != "NAME" ? keys[index] : keys[index - 1] switch
    {
        "services" => "web",
        "depends_on" => "db",
        "ulimits" => "nofile",
        _ => "one",
    };

    private static Dictionary<string, KeyCase> Read()
    {
        var (cases, siblings) = (new Dictionary<string, KeyCase>(), new Dictionary<string, string>());
        var (section, context) = ("", "{}");
        foreach (var line in File.ReadLines(Checkout.At("tests/unit/Across/key-samples.txt")).Where(line => line is [not '#', ..]))
        {
            var parts = line.Split('|', StringSplitOptions.TrimEntries);
            if (line[0] == '-')
            {
                ClientKeys.AddRange(line[2..].Split(' ').Select(key => StackKeyProbe.Join(section, key)));
            }
            else if (line[0] == '=')
            {
                (section, context) = (parts[0][1..].Trim(), parts.ElementAtOrDefault(2) ?? "{}");
                siblings = new(siblings) { [section] = parts.ElementAtOrDefault(1) ?? "" };
            }
            else
            {
                foreach (var path in parts[0].Split(' ').Select(key => StackKeyProbe.Join(section, key)))
                    cases[path] = new(path, parts[1], parts[2] is "" ? null : parts[2], siblings, parts.ElementAtOrDefault(3) ?? context);
            }
        }

        return cases;
    }
}
