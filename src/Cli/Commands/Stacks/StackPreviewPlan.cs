using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>Turns the preview of a deploy into lines. The changes of a service are named by the keys of a stack file.</summary>
internal static class StackPreviewPlan
{
    /// <param name="networkName">The name of a network by its id; null if there is no such network.</param>
    internal static IEnumerable<string> Describe(StackPreview preview, string stack, Func<string, string?> networkName)
    {
        foreach (var change in preview.Changes)
        {
            yield return change.Action switch
            {
                StackAction.Created => $"Would create {change.Kind} {change.Name}",
                StackAction.Updated => $"Would update {change.Kind} {change.Name}",
                StackAction.Removed => $"Would remove {change.Kind} {change.Name}",
                _ => $"Unchanged {change.Kind} {change.Name}",
            };
            if (change is not { Kind: "service", Action: StackAction.Updated })
                continue;
            var (before, after) = (Settings(preview.Before, change.Name), Settings(preview.After, change.Name));
            foreach (var key in before.Select(s => s.Key).Union(after.Select(s => s.Key), StringComparer.Ordinal))
            {
                var (old, now) = (before[key].FirstOrDefault(), after[key].FirstOrDefault());
                if (old != now)
                    yield return $"  {key}: {old ?? "(not set)"} -> {now ?? "(not set)"}";
            }
        }

        ILookup<string, string> Settings(StackSpec? spec, string name)
        {
            if (spec?.Services.FirstOrDefault(s => s.Name == name) is not { } service)
                return Array.Empty<string>().ToLookup(key => key, StringComparer.Ordinal);

            // The file's image has no digest, and a tag that has moved changes nothing else.
            var image = service.TaskTemplate.ContainerSpec?.Image ?? "";
            var file = new RecoveredFile(spec, stack, networkName);
            var own = Flatten(new RecoveredService(service, file).Write().Node, "");
            return own.Concat(Flatten(file.Volumes.Node, "volumes").Where(s => s.Key.Contains(".x-orch.", StringComparison.Ordinal)))
                .ToLookup(s => s.Key, s => s.Key == "image" ? Shorten(image) : s.Value, StringComparer.Ordinal);
        }
    }

    private static string Shorten(string image) =>
        image.Split("@sha256:") is [var name, { Length: > 12 } digest] ? $"{name} ({digest[..12]})" : image;

    private static IEnumerable<(string Key, string Value)> Flatten(ComposeNode node, string path) =>
        node is MappingNode { Entries.IsEmpty: false } map
            ? map.Entries.SelectMany(entry => Flatten(entry.Value, path.Length == 0 ? entry.Key : $"{path}.{entry.Key}"))
            : [(path, Inline(node))];

    private static string Inline(ComposeNode node) => node switch
    {
        ScalarNode scalar => scalar.Text.Length == 0 ? "\"\"" : scalar.Text,
        SequenceNode list => $"[{string.Join(", ", list.Items.Select(Inline))}]",
        MappingNode map => $"{{{string.Join(", ", map.Entries.Select(entry => $"{entry.Key}: {Inline(entry.Value)}"))}}}",
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}
