using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Cli.Compose.Parsing.Services;

/// <summary>Parses a service's network attachments: the keys <c>networks</c> and <c>network_mode</c>.</summary>
internal static class AttachmentParser
{
    internal static IReadOnlyList<ComposeAttachment> Read(MapReader body)
    {
        switch (body.Take("networks"))
        {
            case null:
                return [];
            case SequenceNode:
                return [.. body.ScalarOrScalars("networks").Select(s => Plain(s.Text, s.At))];
            case MappingNode map:
                return [.. map.Entries.Select(e => Attachment(e, body))];
            case var node:
                body.Wrong(node, "networks", "a list or a mapping");
                return [];
        }
    }

    /// <summary>
    /// <c>host</c> or <c>none</c>. They count only if the service joins no networks, publishes no ports and sets no <c>net.*</c> sysctls.
    /// Other modes are ignored, as Docker does.
    /// </summary>
    internal static string? Mode(MapReader body)
    {
        if (body.Take("network_mode") is null || JoinParser.Find(body, "network_mode") is not null)
            return null;
        if (body.Take("ports") is null && ModeWithoutPorts(body) is { } mode)
            return mode;
        body.Problems.Ignore("network_mode");
        return null;
    }

    /// <summary>The <see cref="Mode"/> that the service would have if it published no ports.</summary>
    internal static string? ModeWithoutPorts(MapReader body)
    {
        if (body.Take("network_mode") is not ScalarNode { Text: "host" or "none" } mode || body.Take("networks") is not null)
            return null;
        return body.Labels("sysctls").Keys.Any(name => name.StartsWith("net.", StringComparison.Ordinal)) ? null : mode.Text;
    }

    private static ComposeAttachment Attachment(MappingEntry network, MapReader body)
    {
        if (network.Value is not MappingNode inner)
        {
            if (network.Value is not ScalarNode { IsNull: true })
                body.Wrong(network.Value, $"networks.{network.Key}", "a mapping");
            return Plain(network.Key, network.At);
        }
        var map = body.Nested(inner, $"networks.{network.Key}");
        foreach (var key in IgnoredKeys.AttachmentKeys)
        {
            if (map.Take(key) is not null)
                body.Problems.Ignore(key);
        }

        map.Refuse("interface_name", "does not work: a task's interfaces are named eth0, eth1 and so on");
        var options = map.Labels("driver_opts");

        FixedAddress(map, "ipv4_address", KeptAddresses.FixedOption, options);
        FixedAddress(map, "ipv6_address", KeptAddresses.FixedOption6, options);
        var attachment = new ComposeAttachment(network.Key, network.At, map.Texts("aliases"), options)
        {
            MacAddress = map.Take("mac_address"),
        };
        map.Close();
        return attachment;
    }

    /// <summary>Swarm ignores the key whatever its value, so the manager only warns of an address that cannot be used.</summary>
    private static void FixedAddress(MapReader map, string key, string option, IDictionary<string, string> options)
    {
        if (map.Take(key) is ScalarNode { IsNull: false, Text.Length: > 0 } address)
            options[option] = address.Text;
        else if (map.Take(key) is not null)
            map.Problems.Ignore(key);
    }

    internal static ComposeAttachment Plain(string network, SourceLocation at) => new(network, at, [], new Dictionary<string, string>());
}
