using System.Text.RegularExpressions;
using Orchestrator.Shared.Routes;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary>
/// The reference of stack files. The keys, their values and the reasons of refusals are the parser's (<see cref="StackKeyProbe"/>). The
/// meanings are in <c>stack-keys.txt</c> and in the <see cref="Tables"/>, which together must describe exactly the keys that work.
/// </summary>
internal static class StackKeyPage
{
    private const string MeaningsFile = "tests/unit/Manual/stack-keys.txt";

    /// <summary>The meaning of a key that the page only lists.</summary>
    private const string AsInCompose = "as in Compose";

    /// <summary>The rows of the tables of settings, by the path of their section.</summary>
    internal static readonly Dictionary<string, SettingKey[]> Tables = new(StringComparer.Ordinal)
    {
        ["services.NAME.x-orch"] = [.. AutoscaleOptions.Table.Keys, .. CanaryOptions.Table.Keys, .. ScheduleOptions.Table.Keys],
        ["services.NAME.x-orch.routes[]"] = [.. RouteKeys.Table.Keys.Where(key => key.Meaning is not null)],
        ["volumes.NAME.x-orch"] = [.. VolumeKeys.Table.Keys],
    };

    /// <summary>Mappings that have the same keys, and the meanings of these in the file's order.</summary>
    private sealed record Section(string[] Paths, List<(string Key, string Meaning)> Rows);

    /// <exception cref="InvalidDataException">The file of meanings and the parser differ.</exception>
    internal static string Build()
    {
        var sections = ReadSections();
        var described = sections.SelectMany(section => section.Paths).ToHashSet(StringComparer.Ordinal);
        var problems = new List<string>();
        var text = string.Concat(sections.Select(section => Describe(section, sections, described, problems)));
        if (problems.Count > 0)
            throw new InvalidDataException($"{MeaningsFile}:\n{string.Join('\n', problems)}");
        return Markdown.Title("Keys of a stack file") + """
            All keys that `orch stack deploy` recognizes. Any other key is an error, unless it begins with `x-`. In the headings,
            `NAME` is a name that you choose, and `[]` is an item of a list. [Stack files](compose.md) explains variables,
            templates and multiple files. Durations are written as `1m30s`, and amounts of memory as `512M`. Keys that mean what
            [the Compose specification](https://compose-spec.io) says are only listed.


            """ + text;
    }

    /// <summary>The paths of all keys that work and hold no further keys, in the first of the mappings that have the same keys.</summary>
    internal static IEnumerable<string> ListLeaves()
    {
        var sections = ReadSections();
        var described = sections.SelectMany(section => section.Paths).ToHashSet(StringComparer.Ordinal);
        return sections.SelectMany(section => section.Rows.Select(row => StackKeyProbe.Join(section.Paths[0], row.Key)))
            .Where(path => !described.Overlaps([path, $"{path}[]", $"{path}.NAME"]));
    }

    private static string Describe(Section section, List<Section> all, HashSet<string> described, List<string> problems)
    {
        // A mapping can have the keys of several sections.
        IEnumerable<string> KeysOf(string path) => StackKeyProbe.Keys(path).Except(
            all.Where(other => other != section && other.Paths.Contains(path)).SelectMany(other => other.Rows, (_, row) => row.Key));

        var first = section.Paths[0];
        var keys = KeysOf(first).ToList();
        problems.AddRange(section.Paths.Skip(1).Where(path => !KeysOf(path).SequenceEqual(keys, StringComparer.Ordinal))
            .Select(path => $"{path} has other keys than {first}"));
        problems.AddRange(section.Rows
            .Where(row => !keys.Contains(row.Key, StringComparer.Ordinal) && !described.Contains(StackKeyProbe.Join(first, row.Key)))
            .Select(row => $"the parser has no key {StackKeyProbe.Join(first, row.Key)}"));
        problems.AddRange(
            from row in section.Rows
            let path = StackKeyProbe.Join(first, row.Key)
            let forms = new[] { path, $"{path}[]", $"{path}.NAME" }
            where !forms.Any(described.Contains)
            from inner in forms
            where StackKeyProbe.HasKeys(inner)
            select $"add a section for {inner}");

        var (refused, ignored) = (new List<string[]>(), new List<string>());
        foreach (var key in keys.Except(section.Rows.Select(row => row.Key), StringComparer.Ordinal))
        {
            var path = StackKeyProbe.Join(first, key);
            if (StackKeyProbe.Refusal(path) is { } reason)
                refused.Add([$"`{key}`", Markdown.Escape(reason)]);
            else if (StackKeyProbe.IsIgnoredWithWarning(path))
                ignored.Add(key);
            else
                problems.Add($"add the meaning of {path}");
        }

        if (section.Rows.Count == 0)
            return "";
        var isListed = section.Rows.ToLookup(row => row.Meaning == AsInCompose);
        var heading = first.Length == 0 ? "Top level" : Markdown.CodeList(section.Paths);
        return $"## {heading}\n\n"
            + Markdown.Table(["key", "value", "meaning"], isListed[false].Select(row =>
                new[] { $"`{row.Key}`", Value(Form(StackKeyProbe.Join(first, row.Key))), row.Meaning }))
            + ListKeys("As in Compose", [.. isListed[true].Select(row => row.Key)])
            + ListKeys("Ignored with a warning", ignored)
            + Markdown.Table(["refused key", "error"], refused);
    }

    private static string ListKeys(string title, List<string> keys) => keys.Count > 0 ? $"{title}: {Markdown.CodeList(keys)}.\n\n" : "";

    private static string Form(string path) =>
        Tables.SelectMany(table => table.Value.Where(key => $"{table.Key}.{key.Name}" == path)).FirstOrDefault() is { } row
            ? Regex.Replace(row.Syntax.Expected, "^an? ", "", RegexOptions.None, Regex.InfiniteMatchTimeout)
            : StackKeyProbe.Form(path);

    private static string Value(string form) => form switch
    {
        "true or false" => "`true`, `false`",
        _ when form.StartsWith("one of ", StringComparison.Ordinal) => Markdown.CodeList(form["one of ".Length..].Split(", ")),
        _ => Markdown.Escape(form),
    };

    private static List<Section> ReadSections()
    {
        var sections = new List<Section>();
        foreach (var line in File.ReadLines(Checkout.At(MeaningsFile)).Where(line => line is [not '#', ..]))
        {
            if (line[0] == '=')
                sections.Add(new(line[1..].Trim().Split(' '), []));
            else if (line.Split(": ", 2) is [var key, var meaning])
                sections[^1].Rows.Add((key, meaning));
            else
                throw new InvalidDataException($"{MeaningsFile}: '{line}' is not KEY: MEANING");
        }

        foreach (var (path, keys) in Tables)
        {
            var at = sections.FindIndex(section => section.Paths[0] == path);
            var same = sections[at].Paths;
            foreach (var mapping in keys.GroupBy(key => key.Parent, StringComparer.Ordinal))
            {
                var item = Array.Exists(keys, key => key.Name == mapping.Key && key.Syntax.Shape == SettingShape.Mappings) ? "[]" : "";
                if (mapping.Key.Length > 0)
                    sections.Insert(++at, new([.. same.Select(one => $"{one}.{mapping.Key}{item}")], []));
                sections[at].Rows.AddRange(mapping.Select(key => (key.Leaf, key.Meaning!)));
            }
        }

        return sections;
    }
}
