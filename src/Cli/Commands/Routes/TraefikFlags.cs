using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes.Traefik;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Cli.Commands.Routes;

/// <summary>The flags that give the cluster the options of Traefik's own configuration.</summary>
internal sealed class TraefikFlags
{
    private readonly Option<string[]> files = Flags.List(
        "--traefik-config", "Load middlewares and entry points from Traefik YAML files, replacing the current options; or none", "file");
    private readonly Option<string[]> options = Flags.List(
        "--traefik-option", "Set one Traefik option, written like Traefik's command-line flag", "key=value");

    internal IEnumerable<Option> All => [files, options];

    /// <summary>Those about the files that were read.</summary>
    internal IReadOnlyList<string> Warnings { get; private set; } = [];

    /// <summary>Null, which changes nothing, if neither flag is given.</summary>
    internal TraefikConfig? Read(Invocation call, TraefikConfig? old)
    {
        if (!All.Any(call.Has))
            return null;
        var read = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (key, value) in call.Has(files) ? ReadFiles(call) : old?.Options.ToList() ?? [])
            read[key] = value;
        foreach (var option in call.Get(options) ?? [])
        {
            var (key, value) = option.TrimStart('-').Split('=', 2) is [var name, var text] ? (name, text) : (option.TrimStart('-'), "true");
            read[key] = value;
        }

        return new() { Options = read };
    }

    /// <summary>The options that orch reads, as Traefik's flags and labels spell them.</summary>
    internal static List<KeyValuePair<string, string>> Flatten(MappingNode root)
    {
        var found = new List<KeyValuePair<string, string>>();
        foreach (var entry in root.Entries)
            Flatten(entry.Key, entry.Value, found);

        // A file that configures the provider and lacks these options has Traefik's defaults.
        if (found.Exists(option => option.Key.ToLowerInvariant().Split('.') is ["providers", "docker" or "swarm", ..]))
        {
            AddDefault("exposedByDefault", "true");
            AddDefault("constraints", "");
        }

        return found.FindAll(option => TraefikSetup.Reads(option.Key));

        void AddDefault(string name, string value)
        {
            if (!found.Exists(
                option => TraefikSetup.Reads(option.Key) && option.Key.EndsWith($".{name}", StringComparison.OrdinalIgnoreCase)))
                found.Add(new($"providers.swarm.{name}", value));
        }
    }

    private static void Flatten(string key, ComposeNode node, List<KeyValuePair<string, string>> found)
    {
        switch (node)
        {
            case MappingNode { Entries.IsEmpty: true }:
            case ScalarNode { IsNull: true }:
                found.Add(new(key, node is MappingNode || key.Count(c => c == '.') <= 1 ? "true" : ""));
                break;
            case MappingNode map:
                foreach (var entry in map.Entries)
                    Flatten($"{key}.{entry.Key}", entry.Value, found);
                break;
            case SequenceNode list when list.Items.All(item => item is ScalarNode):
                found.Add(new(key, string.Join(',', list.Items.Cast<ScalarNode>().Select(item => item.Text))));
                break;
            case SequenceNode list:
                for (var at = 0; at < list.Items.Length; at++)
                    Flatten(string.Create(CultureInfo.InvariantCulture, $"{key}[{at}]"), list.Items[at], found);
                break;
            case ScalarNode text:
                found.Add(new(key, text.Text));
                break;
        }
    }

    private List<KeyValuePair<string, string>> ReadFiles(Invocation call)
    {
        var (names, problems, found) = (call.Get(files) ?? [], new ProblemList(), new List<KeyValuePair<string, string>>());
        foreach (var name in names is ["none"] ? [] : names)
        {
            if (name.EndsWith(".toml", StringComparison.OrdinalIgnoreCase))
                throw new CommandException($"{files.Name} {name}: orch reads only YAML: convert the file, as with \"yq -oy . {name}\"");
            var text = InputFile.ReadText(Path.GetFullPath(name, call.Shell.Folder));
            if (ComposeYaml.Parse(name, text, problems) is not { } root)
                continue;
            var read = Flatten(root);
            TraefikFileChecks.Check(root, problems);
            if (read.Count == 0)
                problems.Add(root.At, "the file has no middleware, entry point or other option that orch reads");
            foreach (var option in read.Where(option => option.Value.Contains("{{", StringComparison.Ordinal)))
                problems.Add(root.At, $"{option.Key} has a template, which orch does not expand: write its value");
            found.AddRange(read);
        }

        Warnings = [.. problems.Warnings.Select(warning => $"WARNING: {warning}")];
        return problems.Any ? throw new CommandException(string.Join('\n', problems.InOrder(names))) : found;
    }
}
