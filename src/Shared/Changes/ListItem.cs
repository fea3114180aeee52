using System.Globalization;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Shared.Changes;

/// <summary>An item of a list in a stack file, in the same form for its short and its long syntax.</summary>
/// <param name="Name">It stays the same when the item's settings change.</param>
internal sealed record ListItem(string Name, MappingNode Settings)
{
    /// <param name="number">The item's position, from 1.</param>
    internal static ListItem From(string list, ComposeNode item, int number)
    {
        if (item is not MappingNode map)
            return FromText(list, ((ScalarNode)item).Text);
        return list switch
        {
            "volumes" => new(Text("target"), Text("type") is "volume" or "bind" ? map.Without("target", "type") : map.Without("target")),
            "secrets" or "configs" => new(Text("source"), map.Without("source")),
            "ports" => new(
                NamePort(Text("host_ip"), $"{Text("published")}:{Text("target")}", Text("protocol")),
                map.Without("host_ip", "published", "target", "protocol")),
            ComposeNames.Extension + ".routes" when Text("published") is [_, ..] port =>
                new($"{Text("host")}:{port}", map.Without("host", "published")),
            ComposeNames.Extension + ".routes" => new(Text("host") + Text("path"), map.Without("host", "path")),
            _ => new(number.ToString(CultureInfo.InvariantCulture), map),
        };

        string Text(string key) => (map.Find(key)?.Value as ScalarNode)?.Text ?? "";
    }

    /// <summary>The short syntax, which tells apart the ports that differ only in their address or protocol.</summary>
    private static string NamePort(string address, string numbers, string protocol)
    {
        var name = address.Length == 0 ? numbers.TrimStart(':') : $"{NetworkFamilies.BeforePort(address)}:{numbers}";
        return protocol is "" or "tcp" ? name : $"{name}/{protocol}";
    }

    private static ListItem FromText(string list, string text) => list == "volumes" && text.Split(':') is [var source, var target, .. var mode]
        ? new(target, new YamlMap().Add("source", source).Add("read_only", mode.Length > 0).Node)
        : new(text, new YamlMap().Node);
}
