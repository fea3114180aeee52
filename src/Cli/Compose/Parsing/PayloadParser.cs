using System.Text;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Files;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Parses the top-level <c>secrets</c> and <c>configs</c>, with the data from their files and variables.</summary>
internal sealed class PayloadParser(ParserContext context)
{
    private readonly ProblemList problems = context.Problems;

    /// <param name="optional">The keys that only services with disabled profiles use. They are left out if their data is missing.</param>
    internal IReadOnlyList<ComposePayload> Read(MapReader top, string section, IReadOnlySet<string> optional)
    {
        if (top.Map(section) is not { } map)
            return [];
        var found = new List<ComposePayload>();
        foreach (var entry in map.ListNamed())
        {
            var noun = section[..^1];
            context.Budget.At = entry.At;
            if (optional.Contains(entry.Key) && entry.Value is MappingNode unused && LacksData(map.Nested(unused, entry.Key)))
                continue;
            if (!ComposeNames.IsValid(entry.Key))
                problems.Add(entry.At,
                    $"'{entry.Key}' is not a valid {noun} name: use letters, digits, '.', '_' and '-', beginning with a letter or digit");
            if (entry.Value is MappingNode body)
                found.Add(One(map.Nested(body, entry.Key), entry, noun));
            else if (entry.Value is ScalarNode { IsNull: true })
                problems.Add(entry.At, $"{section}.{entry.Key} is empty: give it {DataSourcesText(noun)}");
            else
                problems.Add(entry.Value.At, $"{section}.{entry.Key} must be a mapping, not {entry.Value.Kind}");
        }
        return found;
    }

    /// <summary>Reports secrets or configs that services use and the file does not declare.</summary>
    internal void Check(
        string section, string noun, IReadOnlyList<ComposeService> services, Func<ComposeService, IReadOnlyList<ComposeReference>> used,
        IReadOnlyList<ComposePayload> declared)
    {
        var known = declared.Select(p => p.Key).ToHashSet(StringComparer.Ordinal);
        foreach (var service in services)
        {
            foreach (var reference in used(service).Where(r => !known.Contains(r.Source)))
            {
                var hint = problems.Suggest(reference.Source, known);
                problems.Add(reference.At, $"services.{service.Name} uses the {noun} '{reference.Source}', which the file does not declare under '{section}'{hint}");
            }
        }
    }

    /// <summary>Swarm refuses empty data. Compose takes it, but it may be a password that was forgotten.</summary>
    internal void CheckEmpty(string section, IReadOnlyList<ComposePayload> declared, Dialect? dialect)
    {
        foreach (var payload in declared.Where(payload => payload.Data is []))
        {
            if (dialect is { AppliesHostKeys: false })
                problems.Add(payload.At, $"{section}.{payload.Key} is empty, but a {section[..^1]} must contain data");
            else
                problems.Warn($"WARNING: {payload.At}: {section}.{payload.Key} is empty");
        }
    }

    private bool LacksData(MapReader body) => body.Text("file") is { } file
        ? context.Inputs.Read(context.Absolute(file), context.Budget) is null
        : body.TextOrNumber("environment") is { } variable && context.Variable(variable) is null;

    private ComposePayload One(MapReader body, MappingEntry entry, string noun)
    {
        var (external, name) = ExternalParser.Read(body);
        var payload = new ComposePayload { Key = entry.Key, At = entry.At, External = external, Name = name };
        if (external)
        {
            ExternalParser.WarnOfIgnoredKeys(body, "file", "environment", "content", "driver", "driver_opts", "labels", "template_driver");
            return payload;
        }

        var (file, variable) = (body.Text("file"), body.TextOrNumber("environment"));
        var content = noun == "config" ? body.TextOrNumber("content") : null;
        if (noun == "secret")
            body.Refuse("content", "does not work: a stack file is not a safe place for a secret; use 'file' or 'environment'");
        body.Refuse("driver", $"does not work: orch stores the data of a {noun} itself; use 'file' or 'environment'");
        body.Refuse("driver_opts", $"does not work: orch stores the data of a {noun} itself; use 'file' or 'environment'");
        payload = payload with { Labels = body.Labels("labels"), TemplateDriver = body.OneOf("template_driver", "golang") };
        body.Close();
        string[] given = [.. ((string[])(noun == "config" ? ["file", "environment", "content"] : ["file", "environment"]))
            .Where(k => body.Take(k) is not null)];
        if (given.Length == 0 && (body.LocationOf("content") is not null || body.IsRefused("file", "environment", "external")))
            return payload;
        if (given.Length == 0)
            problems.Add(entry.At, $"{body.Subject} has no data: give it {DataSourcesText(noun)}");
        else if (given.Length > 1)
            problems.Add(entry.At, $"{body.Subject} takes its data from {string.Join(" and ", given)}: keep only one of them");
        else
            payload = payload with { Data = Data(body, file, variable, content) };
        if (noun == "secret" && variable is not null)
            problems.Usage.OfSecrets.Add(variable);
        return file is null || payload.Data is null
            ? payload
            : payload with { SourceMode = context.Inputs.FindMode(context.Absolute(file)) };
    }

    private byte[]? Data(MapReader body, string? file, string? variable, string? content)
    {
        if (content is not null)
            return Encoding.UTF8.GetBytes(content);
        if (variable is not null)
        {
            if (context.Variable(variable) is { } value)
                return Encoding.UTF8.GetBytes(value);
            problems.Usage.Unset.Add(variable);
            problems.Add(body.Take("environment")!.At, $"{body.Subject}.environment: the variable {variable} is not set");
            return null;
        }
        if (file is null)
            return null;
        if (context.Inputs.Read(context.Absolute(file), context.Budget) is not { } bytes)
            problems.Add(body.Take("file")!.At, $"{body.Subject}.file: there is no file {context.Absolute(file)}");
        else if (bytes.Length > FileText.MaxBytes)
            problems.Add(body.Take("file")!.At,
                $"{body.Subject}.file: {context.Absolute(file)} is larger than {FileText.MaxBytes / 1024 / 1024} MiB");
        else if (LfsPointer.Matches(bytes))
            problems.Add(body.Take("file")!.At,
                $"{body.Subject}.file: {file} is only a Git LFS pointer. To fetch its file, run: git lfs install && git lfs pull");
        else
            return bytes;
        return null;
    }

    private static string DataSourcesText(string noun) =>
        noun == "secret" ? "'file', 'environment' or 'external: true'" : "'file', 'environment', 'content' or 'external: true'";
}
