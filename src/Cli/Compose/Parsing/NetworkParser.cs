using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Validation;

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
        network = network with { DriverOpts = WithoutHarmless(body, network), Ipam = WithoutUnusedSubnets(body, network) };
        CheckOptions(body, network.Driver, network.DriverOpts);
        return network;
    }

    /// <summary>Drops the options of one host's bridge that its containers cannot notice.</summary>
    private static Dictionary<string, string> WithoutHarmless(MapReader body, ComposeNetwork network)
    {
        var options = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in network.DriverOpts)
        {
            if (IsHarmless(name, value) && NetworkValidation.Option(network.Driver, name, value) is not null)
            {
                body.Problems.Warn(
                    $"{body.LocationWithin("driver_opts", name)}: {body.Subject}.driver_opts: {name} has no effect in a cluster");
            }
            else
            {
                options[name] = value;
            }
        }

        return options;
    }

    private static bool IsHarmless(string option, string value) => option switch
    {
        "com.docker.network.bridge.name" => true,
        "com.docker.network.bridge.enable_icc" or "com.docker.network.bridge.enable_ip_masquerade" => MapReader.Boolean(value) == true,
        "com.docker.network.bridge.default_bridge" or "com.docker.network.enable_ipv6" => MapReader.Boolean(value) == false,
        "com.docker.network.bridge.host_binding_ipv4" => value == "0.0.0.0",
        _ => false,
    };

    /// <summary>Files list the subnets of both families, and switch one off by a variable.</summary>
    private static Ipam? WithoutUnusedSubnets(MapReader body, ComposeNetwork network)
    {
        if (network.Ipam is not { } ipam)
            return null;
        var unused = ipam.Config.Where(config => IpSubnet.Parse(config.Subnet) is { } subnet
            && (subnet.IsV6 ? network.EnableIpv6 != true : network.EnableIpv4 == false)).ToList();
        foreach (var config in unused)
        {
            var key = NetworkFamilies.IsV6(config.Subnet!) ? "enable_ipv6" : "enable_ipv4";
            body.Problems.Warn($"{body.LocationOf("ipam")}: {body.Subject}.ipam: subnet {config.Subnet} is not used without {key}");
        }

        return ipam with { Config = [.. ipam.Config.Except(unused)] };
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
