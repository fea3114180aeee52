using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Merging;

/// <summary>
/// Gives each service of a merged file one list of its mounts: <c>volumes_from</c> becomes the other service's <c>volumes</c>, and of the
/// entries with one target the last stays, as in Compose.
/// </summary>
internal sealed class MountExpansion(MappingNode services, ProblemList problems, StackBudget budget)
{
    private const string From = "volumes_from";
    private const int MaxDepth = 20;

    private readonly Dictionary<string, MappingNode> expanded = new(StringComparer.Ordinal);
    private readonly HashSet<string> open = new(StringComparer.Ordinal);

    internal static MappingNode Apply(MappingNode file, ProblemList problems, StackBudget budget) => SharedAnonymousVolumes.Name(file)
        .Change("services", section => section is MappingNode all ? new MountExpansion(all, problems, budget).ExpandAll() : section);

    private MappingNode ExpandAll() => services with
    {
        Entries = [.. services.Entries.Select(entry => IsService(entry) ? entry with { Value = Expand(entry) } : entry)],
    };

    internal static bool IsService(MappingEntry entry) => entry is { Value: MappingNode, Key: not ComposeNames.Extension };

    private MappingNode Expand(MappingEntry service)
    {
        if (expanded.TryGetValue(service.Key, out var known))
            return known;
        var body = (MappingNode)service.Value;
        foreach (var key in (string[])["volumes", "tmpfs", "secrets", "configs"])
            body = body.Change(key, list => WithoutReplaced(list, key, $"services.{service.Key}.{key}"));
        open.Add(service.Key);
        if (body.Find(From)?.Value is SequenceNode sources)
            body = Inherit(service.Key, body.Without(From), sources);
        open.Remove(service.Key);
        return expanded[service.Key] = body;
    }

    private ComposeNode WithoutReplaced(ComposeNode node, string key, string subject)
    {
        if (node is not SequenceNode list)
            return node;
        var (targets, kept) = (new HashSet<string>(StringComparer.Ordinal), new List<ComposeNode>());
        foreach (var item in list.Items.Reverse())
        {
            if (TargetOf(item, key) is not { Length: > 0 } target || targets.Add(target))
                kept.Add(item);
            else
                problems.Warn($"{item.At}: {subject}: a later entry has the target '{target}' too, and replaces this one");
        }

        kept.Reverse();
        return list with { Items = [.. kept] };
    }

    private static string? TargetOf(ComposeNode item, string key) => key switch
    {
        "volumes" => ComposeMerge.VolumeIdentity(item),
        "tmpfs" => (item as ScalarNode)?.Text.Split(':')[0],
        _ => ComposeMerge.PayloadIdentity(item),
    };

    /// <summary>The service also starts after the others, whose images fill the empty volumes.</summary>
    private MappingNode Inherit(string name, MappingNode body, SequenceNode sources)
    {
        foreach (var source in sources.Items.Reverse())
        {
            var (other, mounts, problem) = Resolve(source);
            if (problem is not null)
            {
                problems.Add(source.At, $"services.{name}.{From}: {problem}");
                continue;
            }

            var inherited = new MappingNode(source.At, [])
                .With("volumes", new SequenceNode(source.At, [.. mounts]))
                .With("depends_on", new SequenceNode(source.At, [new ScalarNode(source.At, other, ScalarForm.Quoted)]));
            budget.At = source.At;
            budget.Count(inherited);
            body = ComposeMerge.Service(name, inherited, body);
        }

        return body;
    }

    private (string Service, List<ComposeNode> Mounts, string? Problem) Resolve(ComposeNode source)
    {
        var parts = (source as ScalarNode)?.Text.Split(':') ?? [];
        if (parts is ["container", not ("ro" or "rw"), ..])
            return Fail("a container exists on one host only: specify a service, or mount the container's volumes by name");
        if (parts is not ([_] or [_, "ro" or "rw"]))
            return Fail("write SERVICE or SERVICE:ro");
        var name = parts[0];
        if (services.Find(name) is not { } other || !IsService(other))
            return Fail($"the file has no service '{name}'{problems.Suggest(name, services.Entries.Select(entry => entry.Key))}");
        if (open.Contains(name) || open.Count > MaxDepth)
            return Fail($"the volumes of '{name}' come from a cycle of services, or from a chain of more than {MaxDepth}");
        var mounts = (Expand(other).Find("volumes")?.Value as SequenceNode)?.Items.Where(item => !IsOfType(item, "tmpfs")).ToList() ?? [];
        if (mounts.Count == 0)
            return Fail($"'{name}' has no 'volumes', and volumes declared only by its image cannot be shared: list them in its 'volumes'");
        if (mounts.Find(IsAnonymous) is { } anonymous)
            return Fail($"each task of '{name}' has its own volume at {ComposeMerge.VolumeIdentity(anonymous)}: give it a name");
        return (name, parts is [_, "ro"] ? mounts.ConvertAll(AsReadOnly) : mounts, null);

        static (string, List<ComposeNode>, string?) Fail(string problem) => ("", [], problem);
    }

    private static bool IsOfType(ComposeNode mount, string type) =>
        mount is MappingNode map && map.Find("type")?.Value is ScalarNode scalar && scalar.Text == type;

    internal static bool IsAnonymous(ComposeNode mount) => mount is ScalarNode scalar
        ? !scalar.Text.Contains(':')
        : IsOfType(mount, "volume") && mount is MappingNode map && (map.Find("source") ?? map.Find("src")) is null;

    private static ComposeNode AsReadOnly(ComposeNode mount) => mount switch
    {
        MappingNode map => map.With("read_only", new ScalarNode(map.At, "true", ScalarForm.Plain)),
        ScalarNode scalar when scalar.Text.Split(':') is [var source, var target, .. var options] => scalar with
        {
            Text = $"{source}:{target}:{string.Join(',', OtherOptions(options).Append("ro"))}",
        },
        _ => mount,
    };

    private static IEnumerable<string> OtherOptions(string[] options) =>
        options.SelectMany(list => list.Split(',')).Where(option => option is not ("ro" or "rw"));
}
