using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Compose;

namespace Orchestrator.Cli.Compose.Merging;

/// <summary>
/// Replaces each volume that binds a relative <c>device</c> with bind mounts of that folder. No node has such a path, so its files have to
/// travel with the deploy.
/// </summary>
internal static class BoundVolumes
{
    internal static MappingNode Apply(MappingNode file, ProblemList problems, StackBudget budget)
    {
        if (file.Find("volumes")?.Value is not MappingNode volumes)
            return file;
        var bound = new Dictionary<string, MappingNode>(StringComparer.Ordinal);
        foreach (var entry in volumes.Entries)
        {
            if (entry.Value is not MappingNode volume || FindFolder(volume) is not { } folder)
                continue;
            bound[entry.Key] = volume;
            problems.Warn($"{entry.At}: volumes.{entry.Key} is mounted as the folder {folder.Text}, which gets no files from the image");
        }

        return file.With("volumes", volumes with { Entries = volumes.Entries.RemoveAll(entry => bound.ContainsKey(entry.Key)) })
            .Each("services", service => service.Change(
                "volumes", mounts => mounts is SequenceNode list ? list with { Items = [.. list.Items.Select(Replace)] } : mounts));

        ComposeNode Replace(ComposeNode item)
        {
            if (AsVolumeMount(item) is not { } mount || !bound.TryGetValue(ComposeMerge.Text(mount, "source") ?? "", out var volume))
                return item;
            budget.Count(volume);
            return ToBind(mount, volume);
        }
    }

    /// <summary>Null for any other volume.</summary>
    internal static ScalarNode? FindFolder(MappingNode volume)
    {
        var isLocal = ComposeMerge.Text(volume, "driver") is null or "" or "local";
        var isOwn = volume.Find("external")?.Value is null or ScalarNode { Text: "false" };
        if (!isLocal || !isOwn || !HasFlag(volume, "bind", "rbind"))
            return null;
        return FindOption(volume, "device") is ({ Text: ['.' or '~', ..] } or { WasRelative: true }) and var folder ? folder : null;
    }

    private static ScalarNode? FindOption(MappingNode volume, string name) =>
        (volume.Find("driver_opts")?.Value as MappingNode)?.Find(name)?.Value as ScalarNode;

    private static bool HasFlag(MappingNode volume, params string[] flags) =>
        (FindOption(volume, "o")?.Text ?? "").Split(',').Intersect(flags, StringComparer.Ordinal).Any();

    private static MappingNode? AsVolumeMount(ComposeNode item)
    {
        if (item is MappingNode map)
            return ComposeMerge.Text(map, "type") == "volume" ? map : null;
        if (item is not ScalarNode scalar || scalar.Text.Split(':') is not [var source, var target, .. { Length: < 2 } options])
            return null;
        var mount = With(With(new(item.At, []), "source", source), "target", target);
        return options is [var list] && list.Split(',').Contains("ro", StringComparer.Ordinal) ? With(mount, "read_only", "true") : mount;
    }

    private static MappingNode ToBind(MappingNode mount, MappingNode volume)
    {
        var folder = FindFolder(volume)!;
        if (mount.Find("volume")?.Value is MappingNode options && ComposeMerge.Text(options, "subpath") is { } subpath)
            folder = folder with { Text = $"{folder.Text}/{subpath}" };
        var bind = With(mount.Without("volume"), "type", "bind").With("source", folder);
        if (volume.Find(ComposeNames.Extension) is { } settings)
            bind = ComposeMerge.Merge(new(bind.At, [settings]), bind);
        return HasFlag(volume, "ro") ? With(bind, "read_only", "true") : bind;
    }

    private static MappingNode With(MappingNode map, string key, string text) =>
        map.With(key, new ScalarNode(map.At, text, ScalarForm.Quoted));
}
