using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Shared.Changes;

/// <summary>
/// Lists the keys in which two parts of a stack file differ. A list of plain values is one setting. In any other list each item has a
/// name, as in <c>volumes[/data].read_only</c>.
/// </summary>
internal sealed class KeyDiff
{
    private readonly List<ChangedSetting> found = [];

    internal static List<ChangedSetting> Between(string path, ComposeNode? before, ComposeNode? after)
    {
        var diff = new KeyDiff();
        diff.Add(path, before, after);
        return diff.found;
    }

    private void Add(string path, ComposeNode? before, ComposeNode? after)
    {
        if (before is null ? after is null : after is not null && before.IsSame(after))
            return;
        if (IsPlain(before) && IsPlain(after))
        {
            found.Add(ChangedSetting.Create(path, Format(before), Format(after)));
            return;
        }

        // A key may take a value or a mapping.
        if (before is ScalarNode || after is ScalarNode)
            found.Add(ChangedSetting.Create(path, Format(before as ScalarNode), Format(after as ScalarNode)));
        var (old, now) = (Children(path, before), Children(path, after));
        foreach (var key in now.Keys.Union(old.Keys, StringComparer.Ordinal))
            AddChild(key, old.GetValueOrDefault(key), now.GetValueOrDefault(key));
    }

    private void AddChild(string path, ComposeNode? before, ComposeNode? after)
    {
        var count = found.Count;
        Add(path, before, after);
        if (found.Count == count && (before is null || after is null))
            found.Add(ChangedSetting.Create(path, ChangedSetting.ActionFor(before, after)));
    }

    private static bool IsPlain(ComposeNode? node) =>
        node is null or ScalarNode || (node is SequenceNode list && list.Items.All(item => item is ScalarNode));

    private static string? Format(ComposeNode? node) => node switch
    {
        ScalarNode scalar => string.IsNullOrEmpty(scalar.Text) ? "\"\"" : scalar.Text,
        SequenceNode list => $"[{string.Join(", ", list.Items.Select(Format))}]",
        _ => null,
    };

    private static OrderedDictionary<string, ComposeNode> Children(string path, ComposeNode? node)
    {
        var children = new OrderedDictionary<string, ComposeNode>(StringComparer.Ordinal);
        foreach (var entry in (node as MappingNode)?.Entries ?? [])
            children[$"{path}.{entry.Key}".TrimStart('.')] = entry.Value;
        foreach (var item in (node as SequenceNode)?.Items ?? [])
        {
            var named = ListItem.From(path, item, children.Count + 1);
            var key = path == "networks" ? $"{path}.{named.Name}" : $"{path}[{named.Name}]";

            // Routes that differ only in their conditions have one name.
            if (!children.TryAdd(key, named.Settings))
                children[FormattableString.Invariant($"{path}[{named.Name} {children.Count + 1}]")] = named.Settings;
        }

        return children;
    }
}
