using System.Collections.Immutable;
using Orchestrator.Cli.Compose.Parsing.Services;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Compose.Merging;

/// <summary>Merges one stack file over another (compose-spec, 13-merge.md): mappings by key, lists appended, commands replaced.</summary>
internal static class ComposeMerge
{
    internal static MappingNode Merge(MappingNode under, MappingNode over) => Mapping(under, over, []);

    /// <summary>Merges one service over another, as if both had this name.</summary>
    internal static MappingNode Service(string name, MappingNode under, MappingNode over) => Mapping(under, over, ["services", name]);

    /// <summary>Merges a value over an entry of a top-level section.</summary>
    internal static ComposeNode Entry(string section, MappingEntry under, ComposeNode over) =>
        over.Order == MergeMode.Remove ? over : Value(under.Value, over, [section, under.Key]);

    /// <summary>Removes the keys marked <c>!reset</c>. A single file may contain them too.</summary>
    internal static MappingNode RemoveResetKeys(MappingNode mapping) => mapping with
    {
        Entries = [.. mapping.Entries
            .Where(e => e.Value.Order != MergeMode.Remove)
            .Select(e => e.Value is MappingNode inner ? e with { Value = RemoveResetKeys(inner) } : e)],
    };

    private static MappingNode Mapping(MappingNode under, MappingNode over, ImmutableArray<string> path)
    {
        List<MappingEntry?> entries = [.. under.Entries];
        var indexes = new Dictionary<string, int>(StringComparer.Ordinal);
        for (var i = 0; i < under.Entries.Length; i++)
            indexes.TryAdd(under.Entries[i].Key, i);
        foreach (var entry in over.Entries)
        {
            if (entry.Value.Order == MergeMode.Remove)
            {
                if (indexes.Remove(entry.Key, out var removed))
                    entries[removed] = null;
            }
            else if (indexes.TryAdd(entry.Key, entries.Count))
            {
                entries.Add(entry);
            }
            else
            {
                var i = indexes[entry.Key];
                entries[i] = entry with { Value = Value(entries[i]!.Value, entry.Value, path.Add(entry.Key)) };
            }
        }

        return over with { Entries = [.. entries.OfType<MappingEntry>()] };
    }

    private static ComposeNode Value(ComposeNode under, ComposeNode over, ImmutableArray<string> path)
    {
        if (over.Order == MergeMode.Replace)
            return over;
        var key = path[^1];
        if (over is ScalarNode { IsEmpty: true } && under is not ScalarNode)
            return under;
        if (InService(path) && key is "command" or "entrypoint" && path.Length == 3
            || key == "test" && path[^2] is "healthcheck" or "readiness")
            return over;
        (under, over) = (Canonical(under, path), Canonical(over, path));
        return (under, over) switch
        {
            (MappingNode a, MappingNode b) when path is ["services", _, "logging"] => Mapping(ForDriverOf(b, a), b, path),
            (MappingNode a, MappingNode b) => Mapping(a, b, path),
            (SequenceNode a, SequenceNode b) => Sequence(a, b, path),
            _ => over,
        };
    }

    /// <summary>Drops the options that a new log driver refuses. Compose drops all, but files in use rely on the others.</summary>
    private static MappingNode ForDriverOf(MappingNode over, MappingNode logging)
    {
        var (former, driver) = (Text(logging, "driver"), Text(over, "driver"));
        if (driver is null || driver == former || logging.Find("options")?.Value is not MappingNode options)
            return logging;
        var values = options.Entries.ToDictionary(entry => entry.Key, entry => Text(options, entry.Key) ?? "", StringComparer.Ordinal);
        foreach (var entry in (over.Find("options")?.Value as MappingNode)?.Entries ?? [])
            values[entry.Key] = (entry.Value as ScalarNode)?.Text ?? "";
        var refused = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (option, _) in LogOptions.Problems(driver, values))
            refused.Add(option);
        return logging.With("options", options with { Entries = options.Entries.RemoveAll(entry => refused.Contains(entry.Key)) });
    }

    private static bool InService(ImmutableArray<string> path) => path.Length >= 3 && path[0] == "services";

    /// <summary>Converts a value to the form in which two values of its key can be merged.</summary>
    private static ComposeNode Canonical(ComposeNode node, ImmutableArray<string> path)
    {
        var key = path[^1];
        var mapLike = key is "environment" or "labels" or "sysctls" or "extra_hosts" or "annotations"
            || key is "args" or "additional_contexts" or "ssh" && path.Length >= 2 && path[^2] == "build"
            || key is "networks" or "depends_on" && InService(path) && path.Length == 3;
        if (mapLike && node is SequenceNode list && list.Items.All(i => i is ScalarNode))
            return new MappingNode(list.At, [.. list.Items.Cast<ScalarNode>().Select(i => Pair(i, key))]);
        if (key == "build" && node is ScalarNode context)
            return new MappingNode(context.At, [new MappingEntry("context", context.At, context)]);
        if (key is "env_file" or "tmpfs" or "dns" or "dns_search" && node is ScalarNode { IsEmpty: false } one)
            return new SequenceNode(one.At, [one]);
        return node;
    }

    private static MappingEntry Pair(ScalarNode item, string key)
    {
        var equals = item.Text.IndexOf('=');
        if (equals < 0 && key == "extra_hosts")
            equals = item.Text.IndexOf(':');
        return equals < 0
            ? new MappingEntry(item.Text, item.At, new ScalarNode(item.At, "", ScalarForm.Plain))
            : new MappingEntry(item.Text[..equals], item.At, new ScalarNode(item.At, item.Text[(equals + 1)..], ScalarForm.Quoted));
    }

    private static SequenceNode Sequence(SequenceNode under, SequenceNode over, ImmutableArray<string> path)
    {
        Func<ComposeNode, string?> identity = path[^1] switch
        {
            "ports" => PortIdentity,
            "volumes" => VolumeIdentity,
            "secrets" or "configs" => PayloadIdentity,
            RouteParser.Key when path is [.., ComposeNames.Extension, _] => RouteParser.Address,
            _ => static node => node is ScalarNode scalar ? scalar.Text : null,
        };
        var replaced = over.Items.Select(identity).OfType<string>().ToHashSet(StringComparer.Ordinal);
        return over with { Items = [.. under.Items.Where(i => identity(i) is not { } id || Stays(i, id)), .. over.Items] };

        // A port with "allow" stays for the parser, which joins the two entries.
        bool Stays(ComposeNode item, string id) =>
            !replaced.Contains(id) || (path[^1] == "ports" && (item as MappingNode)?.Find(ComposeNames.Extension) is not null);
    }

    private static string? PortIdentity(ComposeNode node) => node switch
    {
        ScalarNode scalar => scalar.Text.EndsWith("/tcp", StringComparison.Ordinal) ? scalar.Text[..^4] : scalar.Text,
        MappingNode map => $"{Text(map, "published")}:{Text(map, "target")}"
            + (Text(map, "protocol") is { Length: > 0 } protocol and not "tcp" ? "/" + protocol : ""),
        _ => null,
    };

    internal static string? VolumeIdentity(ComposeNode node) => node switch
    {
        ScalarNode scalar => scalar.Text.Split(':') is [_, var target, ..] ? target : scalar.Text,
        MappingNode map => Text(map, "target"),
        _ => null,
    };

    internal static string? PayloadIdentity(ComposeNode node) => node switch
    {
        ScalarNode scalar => scalar.Text,
        MappingNode map => Text(map, "target") ?? Text(map, "source"),
        _ => null,
    };

    internal static string? Text(MappingNode map, string key) => (map.Find(key)?.Value as ScalarNode)?.Text;
}
