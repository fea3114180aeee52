using System.Text;
using System.Text.RegularExpressions;
using Orchestrator.Cli.Compose;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Tests.Unit.Manual;

/// <summary><c>compose.md</c> and <c>x-orch.md</c> are written by hand. Together they have exactly the keys of the parser.</summary>
public sealed partial class StackKeyTests
{
    /// <summary>Declares what the examples name. They are merged into it.</summary>
    private const string Base = """
        services:
          web: {image: web}
          db: {image: db, volumes: ["data:/data"], healthcheck: {test: [CMD, ok]}}
          api: {image: api, volumes: ["uploads:/uploads"]}
          auth: {image: auth}
          redis: {image: redis}
        volumes: {data: {}, uploads: {}}
        secrets: {admin_users: {file: a}, shop_chain: {file: a}, shop_key: {file: a}, backup_password: {file: a}, s3_keys: {file: a}}
        configs: {sorry: {file: a}}
        """;

    /// <summary>For each part of <c>x-orch.md</c>, the mapping in which its examples stand, and the mappings that have its keys.</summary>
    private static readonly Dictionary<string, (string Around, string[] Mappings)> Parts = new(StringComparer.Ordinal)
    {
        ["Stack"] = ("", ["x-orch"]),
        ["Service"] = ("services.web", ["services.NAME.x-orch"]),
        ["Route"] = ("services.web.x-orch", ["services.NAME.x-orch.routes"]),
        ["Port"] = ("services.web", ["services.NAME.ports.x-orch"]),
        ["Mount"] = ("services.web", ["services.NAME.volumes.x-orch"]),
        ["Volume"] = ("", ["volumes.NAME.x-orch", "x-orch.volumes", "services.NAME.volumes.x-orch"]),
    };

    private static readonly KeySection[] Sections =
    [
        .. from part in Page("x-orch.md").Split("\n## ").Skip(1)
           from text in part.Split("\n### ").Skip(1)
           let place = Parts[part.Split('\n')[0]]
           select new KeySection(text.Split('`')[1], place.Around, place.Mappings, text),
    ];

    [Fact]
    public void The_matrix_has_the_keys_of_Compose_as_the_parser_treats_them() =>
        AssertSame(StackKeyProbe.All.Where(key => !IsOwn(key)), [.. ReadMatrix()]);

    /// <summary>A key inside a mapping may be an item of a list under its parent's heading, with its default in parentheses.</summary>
    [Fact]
    public void The_page_of_x_orch_has_the_keys_that_the_parser_accepts() => AssertSame(StackKeyProbe.All.Where(IsOwn),
    [
        .. from section in Sections
           let inner = InnerKeys().Matches(section.Text).SelectMany(item => Names(item, "key"), (_, name) => $"{section.Key}.{name}")
           from key in inner.Append(section.Key)
           from mapping in section.Mappings
           select (Plain($"{mapping}.{key}"), KeySupport.Accepted),
    ]);

    [Fact]
    public void Every_heading_of_a_key_is_followed_by_its_default() => Assert.Empty(
        from section in Sections
        where !section.Text.Split("\n\n")[1].StartsWith("Default: ", StringComparison.Ordinal)
        select section.Path);

    [Fact]
    public void Every_heading_of_a_key_has_an_example_that_uses_the_key() => Assert.Empty(
        from section in Sections
        where !section.Examples.Any(example => Has(ComposeReader.Merge(Inputs(example)).Source, section.Path.Split('.')))
        select section.Path);

    [Fact]
    public void Every_example_of_a_key_is_valid() => Assert.Equal("", string.Join('\n',
        from section in Sections
        from example in section.Examples
        from problem in ComposeReader.Read(Inputs(Base, example)).Problems
        select $"{section.Path}: {problem.Message}"));

    private static string Page(string name) => File.ReadAllText(Checkout.At($"docs/reference/{name}"));

    private static bool IsOwn(StackKey key) => key.Path.Contains(ComposeNames.Extension, StringComparison.Ordinal);

    /// <summary>The pages leave out the items of lists and the names that the user chooses.</summary>
    private static string Plain(string path) =>
        path.Replace("[]", "", StringComparison.Ordinal).Replace(".NAME", "", StringComparison.Ordinal);

    private static IEnumerable<string> Names(Match match, string group) => match.Groups[group].Captures.Select(name => name.Value);

    /// <summary>A key that only holds further keys need not be listed itself.</summary>
    private static void AssertSame(IEnumerable<StackKey> ofParser, (string Path, KeySupport Support)[] listed)
    {
        var keys = ofParser.ToLookup(key => key.HasKeys, key => (Path: Plain(key.Path), key.Support));
        var missing = keys[false].Except(listed).Select(key => $"the page lacks {key.Path} as {key.Support}");
        var wrong = listed.Except(keys.SelectMany(some => some)).Select(key => $"the parser lacks {key.Path} as {key.Support}");
        Assert.Equal("", string.Join('\n', missing.Concat(wrong)));
    }

    /// <summary>A row in bold names the mapping of the rows below it.</summary>
    private static IEnumerable<(string, KeySupport)> ReadMatrix()
    {
        var mapping = "";
        var rows = Page("compose.md").Split('\n').SkipWhile(line => line != "| key | support | note |").TakeWhile(line => line.Length > 0);
        foreach (var cells in rows.Skip(2).Select(row => row.Split('|', StringSplitOptions.TrimEntries)))
        {
            if (cells[1].StartsWith("**", StringComparison.Ordinal))
            {
                mapping = cells[1].Trim('*', '`');
                continue;
            }

            var support = cells[2] switch
            {
                "works" or "ignored silently" => KeySupport.Accepted,
                "ignored" => KeySupport.Ignored,
                "refused" => KeySupport.Refused,
                var other => throw new InvalidDataException($"compose.md: {cells[1]} has the unknown support '{other}'"),
            };
            var keys =
                from entry in MatrixEntry().Matches(cells[1])
                from key in Names(entry, "key")
                from path in Names(entry, "inner").Select(inner => $"{key}.{inner}").Append(key)
                select path;
            foreach (var key in keys)
                yield return (Plain(StackKeyProbe.Join(mapping, key)), support);
        }
    }

    private static bool Has(ComposeNode? node, string[] path) => (node, path) switch
    {
        (not null, []) => true,
        (SequenceNode list, _) => list.Items.Any(item => Has(item, path)),
        (MappingNode map, [var key, .. var rest]) =>
            map.Entries.Any(entry => (key == "NAME" || key == entry.Key) && Has(entry.Value, rest)),
        _ => false,
    };

    private static ComposeInputs Inputs(params string[] files) => new()
    {
        Files = [.. files.Select((text, i) => new ComposeText($"{i}.yml", Encoding.UTF8.GetBytes(text), null))],
        Folder = "/srv", ReadFile = _ => "NAME=value\n"u8.ToArray(),
    };

    /// <summary>As in <c>`secrets` and `configs` (`source`, `target`)</c>.</summary>
    [GeneratedRegex(@"(`(?<key>[^`]+)`( and )?)+( \((`(?<inner>[^`]+)`(, )?)+\))?",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex MatrixEntry();

    [GeneratedRegex(@"^- (`(?<key>[^`]+)`,? )+\((required\)|default: )",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture | RegexOptions.Multiline)]
    private static partial Regex InnerKeys();

    /// <summary>The text from the heading of a key to the next heading.</summary>
    private sealed record KeySection(string Key, string Around, string[] Mappings, string Text)
    {
        internal string Path => $"{Mappings[0]}.{Key}";

        /// <summary>Each as a whole file.</summary>
        internal IEnumerable<string> Examples => new DocumentPage(Key, Text).Blocks.Select(block =>
            Enumerable.Reverse(Around.Split('.', StringSplitOptions.RemoveEmptyEntries))
                .Aggregate(block.Text, (inner, key) => $"{key}:\n{inner}".Replace("\n", "\n  ", StringComparison.Ordinal)));
    }
}
