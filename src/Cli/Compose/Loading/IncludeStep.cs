using System.Collections.Immutable;
using Orchestrator.Cli.Compose.Merging;
using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Loading;

/// <summary>
/// <c>include</c> (compose-spec, 14-include.md): adds the services, networks and other objects of stacks that have their own folders and
/// variables. Definitions of one name are merged: the including file's keys win, and then those of the earlier included file.
/// </summary>
/// <param name="including">The absolute paths of the files that are being included, outermost first.</param>
internal sealed class IncludeStep(StackLoader files, ComposeInputs inputs, ProblemList problems, ImmutableArray<string> including)
{
    /// <summary>The limit for files that include each other in a chain. They are loaded by recursion.</summary>
    internal const int MaxLevels = 100;

    private const string Key = "include";
    private static readonly string[] Sections = ["services", "networks", "volumes", "secrets", "configs"];

    private sealed record Included(IReadOnlyList<ScalarNode> Paths, string? Folder, IReadOnlyList<ScalarNode>? EnvFiles, SourceLocation At);

    internal MappingNode Apply(StackText text)
    {
        if (text.Source.Find(Key) is not { } include)
            return text.Source;
        var document = text.Source with { Entries = text.Source.Entries.Remove(include) };
        var included = new MapReader(text.Source, "", problems).Items(Key)
            .Select(item => Read(item) is { Paths.Count: > 0 } one ? Load(text, one) : null).OfType<MappingNode>().Distinct().ToList();
        return Sections.Aggregate(document, (file, section) => Beside(file, section, included));
    }

    private Included? Read(ComposeNode item)
    {
        switch (item)
        {
            case ScalarNode { IsNull: false } path:
                return new Included([path], null, null, path.At);
            case MappingNode map:
                var reader = new MapReader(map, Key, problems);
                var read = new Included(
                    reader.ScalarOrScalars("path"), reader.TextOrNumber("project_directory"), reader.Take("env_file") is null
                        ? null
                        : reader.ScalarOrScalars("env_file"), map.At);
                reader.Close();
                if (reader.LocationOf("path") is null)
                    problems.Add(map.At, $"{Key} needs the key 'path'");
                return read;
            default:
                problems.Add(item.At, $"{Key} must contain paths, or mappings with 'path', not {item.Kind}");
                return null;
        }
    }

    private MappingNode? Load(StackText text, Included one)
    {
        if (including.Length > MaxLevels)
            throw new StackLimitException(one.At, $"files include each other more than {MaxLevels} levels deep");
        var paths = new List<string>();
        foreach (var path in one.Paths)
        {
            var absolute = text.Folder.File(path.Text).Path;
            if (including.IndexOf(absolute) is >= 0 and var first)
            {
                problems.Add(
                    path.At, $"files include each other in a cycle: {string.Join(" → ", including.Skip(first).Append(absolute))}");
                return null;
            }

            paths.Add(absolute);
        }

        var folder = one.Folder is { } given
            ? new StackFolder(text.Folder.File(given).Path, text.Folder.File(given).Shown)
            : text.Folder.ForFile(one.Paths[0].Text);
        files.Budget.At = one.At;
        var own = Variables(text, one, folder);
        var variable = own.Keys.All(name => text.Variable(name) is not null)
            ? text.Variable
            : name => text.Variable(name) ?? OfOwnFile(name);
        var key = (string.Join('\0', paths), folder.Path, variable);
        if (files.Included.TryGetValue(key, out var known))
            return known;

        var texts = new List<ComposeText>();
        foreach (var path in one.Paths)
        {
            if (files.Read(text.Folder, path.Text, path.At, Key) is not { } found)
                return null;
            texts.Add(found);
        }

        var loaded = files.Load(texts, folder, variable, including);
        return files.Included[key] = loaded is null ? null : folder.Paths.ResolveFile(FillIn(loaded, Counted));

        string? Counted(string name) => files.Budget.Count(variable(name));

        string? OfOwnFile(string name)
        {
            if (own.TryGetValue(name, out var value) && one.EnvFiles is null)
                inputs.UsedFromDotEnv(name);
            return problems.Usage.Record(name, value);
        }
    }

    /// <summary>The default values of the included stack's variables. A value from the including stack takes precedence.</summary>
    private Dictionary<string, string> Variables(StackText text, Included one, StackFolder folder)
    {
        var found = new Dictionary<string, string>(StringComparer.Ordinal);
        var paths = one.EnvFiles?.Select(f => (text.Folder.File(f.Text), (SourceLocation?)f.At)) ?? [(folder.File(".env"), null)];
        foreach (var ((path, shown), at) in paths)
        {
            if (inputs.ReadText(path, shown, problems, files.Budget) is { } lines)
            {
                foreach (var (name, value) in EnvFile.Parse(
                    new(shown, lines, inputs.EnvSyntax),
                    name => text.Variable(name) ?? found.GetValueOrDefault(name), problems, files.Budget))
                    found[name] = value ?? found.GetValueOrDefault(name, "");
            }
            else if (at is { } named)
            {
                problems.Add(named, $"{Key}.env_file: there is no file {path}");
            }
        }

        return found;
    }

    /// <summary>
    /// Fills in variables that services name without a value. The values come from the environment, and an included file may have variables
    /// of its own.
    /// </summary>
    private static MappingNode FillIn(MappingNode file, Func<string, string?> variable) =>
        file.Each("services", service => service.Change("environment", environment => environment switch
    {
        SequenceNode list =>
            list with
            {
                Items = [.. list.Items.Select(
                    i => i is ScalarNode s && variable(s.Text) is { } value ? s with { Text = $"{s.Text}={value}" } : i)],
            },
        MappingNode map =>
            map with
            {
                Entries = [.. map.Entries.Select(
                    e => e.Value is ScalarNode { IsNull: true } s && variable(e.Key) is { } value
                        ? e with { Value = s with { Text = value, Form = ScalarForm.Quoted } }
                        : e)],
            },
        _ => environment,
    }));

    private MappingNode Beside(MappingNode file, string section, List<MappingNode> included)
    {
        var more = included.Select(stack => stack.Find(section)?.Value).OfType<MappingNode>().ToList();
        if (more.Count == 0)
            return file;
        var have = file.Find(section)?.Value as MappingNode ?? new MappingNode(more[0].At, []);
        var all = new OrderedDictionary<string, MappingEntry>(StringComparer.Ordinal);
        foreach (var entry in more.Prepend(have).SelectMany(map => map.Entries))
        {
            files.Budget.Count(1, 0);
            if (all.TryAdd(entry.Key, entry) || all[entry.Key].Value.IsSame(entry.Value))
                continue;
            var over = all[entry.Key];
            if (have.Find(entry.Key) is null)
                problems.Warn($"{over.At}: {section}.{entry.Key} is merged with its other definition, at {entry.At}");
            files.Budget.Count(entry.Value);
            files.Budget.Count(over.Value);
            all[entry.Key] = over with { Value = ComposeMerge.Entry(section, entry, over.Value) };
        }

        return file.With(section, have with { Entries = [.. all.Values] });
    }
}
