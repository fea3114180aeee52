using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Validation;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Parses one entry of the top-level <c>networks</c>.</summary>
internal static class NetworkParser
{
    internal static ComposeNetwork Read(MapReader body, MappingEntry entry)
    {
        var (external, name) = ExternalParser.Read(body);
        var named = new ComposeNetwork { Key = entry.Key, At = entry.At, External = external, Name = name };
        if (external)
        {
            ExternalParser.WarnOfIgnoredKeys(
                body, "driver", "driver_opts", "ipam", "internal", "attachable", "enable_ipv4", "enable_ipv6", "labels");
            return named;
        }

        var network = named with
        {
            Driver = body.OneOf("driver", "bridge", "macvlan", "overlay"),
            DriverOpts = body.Labels("driver_opts"),
            Ipam = body.Map("ipam") is { } ipam ? ReadIpam(ipam) : null,
            Internal = body.Flag("internal") ?? false,
            Attachable = body.Flag("attachable") ?? false,
            EnableIpv4 = body.Flag("enable_ipv4"),
            EnableIpv6 = body.Flag("enable_ipv6"),
            Labels = body.Labels("labels"),
        };
        body.Close();
        CheckOptions(body, network.Driver, network.DriverOpts);
        return network;
    }

    private static void CheckOptions(MapReader body, string? driver, IReadOnlyDictionary<string, string> options)
    {
        foreach (var (name, value) in options)
        {
            var entry = (body.Take("driver_opts") as MappingNode)?.Find(name);
            if ((entry is null || !body.Problems.Has(entry.Value)) && NetworkValidation.Option(driver, name, value) is { } problem)
                body.Problems.Add(entry?.At ?? body.At, $"{body.Subject}.driver_opts: {problem}");
        }
    }

    private static Ipam ReadIpam(MapReader ipam)
    {
        ipam.OneOf("driver", "default");
        var configs = new List<IpamConfig>();
        foreach (var item in ipam.Items("config"))
        {
            if (item is not MappingNode map)
            {
                ipam.Wrong(item, "config", "a list of mappings");
                continue;
            }
            var config = ipam.Nested(map, "config");
            configs.Add(new IpamConfig
            {
                Subnet = Subnet(config, "subnet"),
                IpRange = Subnet(config, "ip_range"),
                Gateway = Address(config, "gateway"),
                AuxiliaryAddresses = config.Labels("aux_addresses") is { Count: > 0 } reserved ? reserved : null,
            });
            config.Close();
        }
        var options = ipam.Labels("options");
        ipam.Close();
        return new Ipam { Config = configs, Options = options.Count > 0 ? options : null };
    }

    private static string? Subnet(MapReader map, string key)
    {
        if (map.Text(key) is not { } text)
            return null;
        if (!text.Contains('/') || !AddressText.TryReadNetwork(text, out _))
            map.Problems.Add(map.Take(key)!.At, $"{map.Subject}.{key} is '{text}', which is not a subnet such as 10.5.0.0/24");
        return text;
    }

    private static string? Address(MapReader map, string key)
    {
        if (map.Text(key) is not { } text)
            return null;
        if (!AddressText.TryRead(text, out _))
            map.Problems.Add(map.Take(key)!.At, $"{map.Subject}.{key} is '{text}', which is not an IP address");
        return text;
    }
}
