using Orchestrator.Cli.Compose.Merging;
using Orchestrator.Cli.Compose.Parsing;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Loading;

/// <summary><c>extends</c> (compose-spec, 05-services.md): merges a service over another one, from the same file or from another.</summary>
internal sealed class ExtendsStep(StackLoader files, ProblemList problems)
{
    private const string Key = "extends";

    private readonly HashSet<Step> inCycle = [];

    /// <summary>Each service is merged once, however many others extend it.</summary>
    private readonly Dictionary<(StackText Text, string Service), ComposeNode> extended = [];

    private readonly Dictionary<string, StackText> opened = new(StringComparer.Ordinal);

    private readonly record struct Step(string? File, string Service);

    /// <summary>The service that another one extends.</summary>
    /// <param name="Extends">The key that names it.</param>
    /// <param name="HasFile">Whether that key names a file.</param>
    private sealed record Parent(StackText Text, MappingEntry Service, MappingEntry Extends, bool HasFile);

    internal MappingNode Apply(StackText text) => text.Source.Find("services")?.Value is MappingNode services
        ? text.Source.With("services", services with { Entries = [.. services.Entries.Select(s => s with { Value = Extended(text, s) })] })
        : text.Source;

    /// <summary>Follows the chain to its end, and merges on the way back. Not recursive, because users decide how long it is.</summary>
    private ComposeNode Extended(StackText text, MappingEntry service)
    {
        var chain = new Stack<(StackText Text, MappingEntry Service, Parent Parent)>();
        var trail = new OrderedDictionary<Step, bool>();
        ComposeNode? result;
        while (!extended.TryGetValue((text, service.Key), out result))
        {
            trail.Add(new Step(text.Path, service.Key), true);
            if (FindParent(text, service) is not { } parent || ClosesCycle(parent, trail))
            {
                // Unchanged, with its 'extends': what the service lacks because of this is not another problem.
                result = extended[(text, service.Key)] = service.Value;
                break;
            }

            chain.Push((text, service, parent));
            (text, service) = (parent.Text, parent.Service);
        }

        while (chain.TryPop(out var link))
            result = extended[(link.Text, link.Service.Key)] = Merge(link.Service, link.Parent, result);
        return result;
    }

    private ComposeNode Merge(MappingEntry service, Parent parent, ComposeNode inherited)
    {
        if (inherited is not MappingNode below || service.Value is not MappingNode body)
            return service.Value;
        files.Budget.At = parent.Extends.At;
        files.Budget.Count(below);
        return ComposeMerge.Service(
            service.Key, parent.HasFile ? parent.Text.Folder.Paths.ResolveService(below) : below, body.Without(Key));
    }

    /// <summary>Null if the service extends none, or one that does not exist.</summary>
    private Parent? FindParent(StackText text, MappingEntry service)
    {
        if (service.Value is not MappingNode body || body.Find(Key) is not { } extends)
            return null;
        var subject = $"services.{service.Key}.{Key}";
        if (Named(extends, subject) is not var (name, file)
            || (file is null ? text : Open(text, file, extends.At, subject)) is not { } from)
            return null;
        var known = from.Source.Find("services")?.Value as MappingNode;
        if (known?.Find(name) is { } under)
            return new Parent(from, under, extends, file is not null);
        var hint = problems.Suggest(name, (known?.Entries ?? []).Select(s => s.Key));
        problems.Add(extends.At, $"{subject}: {from.Name} has no service '{name}'{hint}");
        return null;
    }

    private StackText? Open(StackText text, string file, SourceLocation at, string subject)
    {
        var path = text.Folder.File(file).Path;
        if (!opened.ContainsKey(path) && files.Open(text.Folder, file, text.Variable, at, subject) is { } other)
            opened[path] = other;
        return opened.GetValueOrDefault(path);
    }

    private bool ClosesCycle(Parent parent, OrderedDictionary<Step, bool> trail)
    {
        if (trail.IndexOf(new Step(parent.Text.Path, parent.Service.Key)) is not (>= 0 and var first))
            return false;
        // Report a cycle once, not once for each of its services.
        var cycle = trail.Keys.Skip(first).ToList();
        if (inCycle.Add(cycle[0]))
        {
            problems.Add(
                parent.Extends.At,
                $"services extend each other in a cycle: {string.Join(" → ", cycle.Append(cycle[0]).Select(s => s.Service))}");
        }

        inCycle.UnionWith(cycle);
        return true;
    }

    private (string Service, string? File)? Named(MappingEntry extends, string subject)
    {
        switch (extends.Value)
        {
            case ScalarNode { IsNull: false } name:
                return (name.Text, null);
            case MappingNode map:
                var reader = new MapReader(map, subject, problems);
                var (service, file) = (reader.TextOrNumber("service"), reader.TextOrNumber("file"));
                reader.Close();
                if (service is null && reader.LocationOf("service") is null)
                    problems.Add(map.At, $"{subject} needs the key 'service'");
                return service is null ? null : (service, file);
            default:
                problems.Add(extends.Value.At,
                    $"{subject} must be a service's name, or a mapping with 'service' and 'file', not {extends.Value.Kind}");
                return null;
        }
    }
}
