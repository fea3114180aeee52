using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses a service's variables and labels. Those from files come first, and the stack file's own replace them.</summary>
internal sealed class EnvironmentParser(ParserContext context, MapReader body)
{
    /// <summary>
    /// The service's variables. A name without a value gets the shell's value. If the shell has none, the name stays without a value,
    /// which removes the image's variable of that name.
    /// </summary>
    /// <returns>Also <see cref="ComposeService.OwnVariables"/>.</returns>
    internal (Dictionary<string, string?> Values, List<string>? Own) Variables()
    {
        List<string>? own = null;
        var local = new HashSet<string>(StringComparer.Ordinal);
        var environment = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var (path, required, isRaw, at) in EnvFiles())
        {
            var text = context.ReadText(path);
            var takesStored = IsProjectFile(path) && (context.Inputs.PassesStored || (text is null && required));
            var stored = takesStored ? ListStored() : [];
            var withheld = context.Problems.Usage.OfSecrets.Where(stored.ContainsKey).ToHashSet(StringComparer.Ordinal);
            if (!required && stored.Count == 0)
            {
                context.Problems.Usage.OptionalFiles[ProjectRelative(path)] = text is not null;
                context.Problems.Usage.OptionalReaders.Add((ProjectRelative(path), body.Subject));
            }

            if (text is not null)
            {
                var pairs = isRaw
                    ? EnvFile.ParseRaw(path, text, context.Problems, context.Budget)
                    : Parse(path, text, stored);
                foreach (var (name, value) in pairs)
                {
                    // A name alone that the shell does not know is left out here, as by docker. In the stack file it has a meaning.
                    if ((value ?? context.Variable(name)) is { } known)
                        Set(name, known);
                    if (value is not null && IsProjectFile(path) && !stored.ContainsKey(name))
                        local.Add(name);
                    withheld.Remove(name);
                }

                WarnOfStored(at, [.. stored.Keys.Except(withheld).Where(name => environment.GetValueOrDefault(name) != stored[name])]);
            }
            else if (required && stored.Count == 0)
            {
                var advice = IsProjectFile(path) ? ". The cluster can store its values: orch stack env set --env-file FILE STACK" : "";
                context.Problems.Add(at, $"{body.Subject}.env_file: there is no file {path}{advice}");
            }

            // A secret's value is for the services that mount the secret, unless the file has a line for it.
            foreach (var (name, value) in stored.Where(pair => !withheld.Contains(pair.Key)))
                environment[name] = value;
            if (takesStored)
                own = [.. withheld.Order(StringComparer.Ordinal)];
        }
        foreach (var pair in body.Pairs("environment"))
        {
            if (pair.Name.Length == 0)
                context.Problems.Add(pair.At, $"{body.Subject}.environment contains a pair without a name");
            else if (Confusables.Any(pair.Name) || (pair.Name.Any(char.IsWhiteSpace) && body.Take("environment") is SequenceNode))
                context.Problems.Add(pair.At, $"{body.Subject}.environment: '{pair.Name}' is not a valid variable name: write NAME=value");
            else
                Set(pair.Name, pair.Value ?? context.Variable(pair.Name));
        }

        foreach (var name in local)
            context.Inputs.UsedFromDotEnv(name);
        return (environment, own);

        void Set(string name, string? value)
        {
            environment[name] = value;
            own?.Add(name);
            local.Remove(name);
        }
    }

    internal Dictionary<string, string> Labels()
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var path in body.ScalarOrScalars("label_file"))
        {
            if (context.ReadText(path.Text) is not { } text)
            {
                context.Problems.Add(path.At, $"{body.Subject}.label_file: there is no file {context.Absolute(path.Text)}");
                continue;
            }

            foreach (var (name, value) in Parse(path.Text, text, []))
                labels[name] = value ?? "";
        }

        foreach (var (name, value) in body.Labels("labels"))
            labels[name] = value;
        return labels;
    }

    /// <summary>The folder of a staging stack lies inside the project, and includes the project's Compose file.</summary>
    private bool IsProjectFile(string path) => context.Absolute(path) is var full && Path.GetFileName(full) == ".env"
        && context.Absolute(".env").StartsWith(full[..^".env".Length], StringComparison.Ordinal);

    private string ProjectRelative(string path) =>
        $"./{Path.GetRelativePath(context.Inputs.Folder, context.Absolute(path)).Replace('\\', '/')}";

    /// <summary>A stored password of another service reaches this one too, which a new stack's owner may not expect.</summary>
    private void WarnOfStored(SourceLocation at, List<string> names)
    {
        if (names.Count == 0 || context.Inputs.Deployed is not { Services.Count: 0 })
            return;
        names.Sort(StringComparer.Ordinal);
        context.Problems.Warn($"{at}: {body.Subject}.env_file also passes the stored {string.Join(", ", names)}. "
            + "To pass only the file's own lines, give the file another name than .env");
    }

    /// <summary>They join the project's <c>.env</c>, so that checkouts with and without it agree.</summary>
    private Dictionary<string, string> ListStored()
    {
        var stored = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var name in context.Inputs.StoredNames())
        {
            if (context.Budget.Count(context.Inputs.Stored(name)) is { } value)
                stored[name] = value;
        }

        return stored;
    }

    /// <param name="stored">They replace the file's own lines also in the values that it builds from them.</param>
    private IReadOnlyList<KeyValuePair<string, string?>> Parse(string path, string text, Dictionary<string, string> stored) =>
        EnvFile.Parse(
            new(path, text, context.Inputs.EnvSyntax), (name, earlier) => stored.GetValueOrDefault(name) ?? earlier ?? context.Lookup(name),
            context.Problems, context.Budget);

    private List<(string Path, bool Required, bool IsRaw, SourceLocation At)> EnvFiles()
    {
        var files = new List<(string, bool, bool, SourceLocation)>();
        var node = body.Take("env_file");
        foreach (var item in node is SequenceNode ? body.Items("env_file") : node is null ? [] : [node])
        {
            switch (item)
            {
                case ScalarNode { IsNull: false } path:
                    files.Add((path.Text, true, false, path.At));
                    break;
                case MappingNode map:
                    var form = body.Nested(map, "env_file");
                    var required = form.Flag("required") ?? true;
                    var isRaw = form.OneOf("format", "raw") is not null;
                    if (form.Text("path") is { } text)
                        files.Add((text, required, isRaw, map.At));
                    else if (form.LocationOf("path") is null || (required && form.Lacks("path")))
                        context.Problems.Add(map.At, $"{body.Subject}.env_file needs a 'path'");
                    form.Close();
                    break;
                default:
                    body.Wrong(item, "env_file", "a path or a list of paths");
                    break;
            }
        }
        return files;
    }
}
