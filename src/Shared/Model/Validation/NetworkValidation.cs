using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Shared.Model.Validation;

/// <summary>Checks a request for a network of the cluster without looking at the cluster's state. Returns every problem at once.</summary>
public static class NetworkValidation
{
    private static readonly string[] HostNetworks = ["bridge", "host", "none", "default"];

    public static IReadOnlyList<Problem> Check(NetworkCreateRequest spec)
    {
        var found = new ProblemCollector();
        if (spec.Name.Length == 0)
            found.Add("Name", "a network needs a name");
        else if (!char.IsAsciiLetterOrDigit(spec.Name[0])
            || spec.Name.Any(c => !char.IsAsciiLetterOrDigit(c) && c is not ('_' or '.' or '-')))
            found.Add("Name",
                $"network name '{spec.Name}' is not valid: use letters, digits, '_', '.' and '-', beginning with a letter or digit");
        else if (HostNetworks.Contains(spec.Name, StringComparer.Ordinal))
            found.Add("Name", $"operation is not permitted on predefined {spec.Name} network");
        found.When(spec.Driver is not (null or "" or "overlay" or "bridge"), "Driver", $"a network of the cluster cannot have the driver '{spec.Driver}': plugins connect the containers of one host, so leave out the scope, or use overlay");
        found.When(spec.Ingress && spec.Attachable, "Attachable", "containers cannot be attached to the ingress network");
        found.When(spec.Ingress && spec.Internal, "Internal",
            "the ingress network carries connections from outside, so it cannot be internal");
        found.When(spec.Ingress && NetworkEncryption.IsOn(spec.Options), "Options",
            "the ingress network cannot be encrypted: nodes pass on connections to published ports as they came");
        found.When(spec.ConfigOnly, "ConfigOnly", "a configuration-only network belongs to one host: leave out the driver and the scope");
        found.When(spec.ConfigFrom is { Network.Length: > 0 }, "ConfigFrom",
            "a network of the cluster cannot have the settings of a host's configuration-only network");
        found.Unsupported(spec.EnableIpv6 == true, "EnableIPv6", "IPv6 networks");
        found.Unsupported(spec.EnableIpv4 == false, "EnableIPv4", "networks without IPv4");
        foreach (var problem in spec.Options.OrderBy(o => o.Key, StringComparer.Ordinal).Select(o => Option(o.Key, o.Value))
            .OfType<string>())
            found.Add("Options", problem);
        Addresses(found, spec.Ipam);
        return found.Problems;
    }

    /// <summary>An error for an option of a cluster's network; null when it is valid.</summary>
    public static string? Option(string name, string value) => name switch
    {
        NetworkMtu.Option => NetworkMtu.Problem(value),
        NetworkEncryption.Option => NetworkEncryption.Problem(value),
        _ when name.StartsWith("com.docker.network.", StringComparison.Ordinal) =>
            $"network option '{name}' is for the bridge of one host: leave it out for a network of the cluster",
        _ => $"network option '{name}' is not supported yet",
    };

    private static void Addresses(ProblemCollector found, Ipam? ipam)
    {
        if (ipam is null)
            return;
        found.When(ipam.Driver is not ("" or "default"), "IPAM.Driver", $"a network of the cluster cannot have the address driver '{ipam.Driver}': the managers assign its addresses, so leave the driver out");
        found.When(ipam.Config.Count > 1 && ipam.Config.Any(c => string.IsNullOrEmpty(c.Subnet)), "IPAM.Config",
            "each of several address ranges needs its subnet");
        var subnets = ipam.Config.Select(c => IpSubnet.Parse(c.Subnet)).OfType<IpSubnet>().ToList();
        for (var i = 1; i < subnets.Count; i++)
            found.When(subnets[..i].Exists(subnets[i].Overlaps), "IPAM.Config",
                $"subnet {subnets[i]} overlaps another subnet of this network");
        foreach (var config in ipam.Config)
        {
            if (string.IsNullOrEmpty(config.Subnet))
            {
                found.When(
                    !string.IsNullOrEmpty(config.Gateway) || !string.IsNullOrEmpty(config.IpRange) || config.AuxiliaryAddresses?.Count > 0,
                    "IPAM.Config.Subnet", "a gateway, a range and auxiliary addresses need their subnet");
                continue;
            }

            if (IpSubnet.Parse(config.Subnet) is not { IsV6: false, PrefixLength: >= 8 and <= 29 } subnet)
            {
                found.Add("IPAM.Config.Subnet", $"subnet '{config.Subnet}' is not an IPv4 network such as 10.1.2.0/24, between /8 and /29");
                continue;
            }

            if (!string.IsNullOrEmpty(config.Gateway))
            {
                var usable = InetAddress.Parse(config.Gateway) is { } gateway && subnet.IsHost(gateway);
                found.When(!usable, "IPAM.Config.Gateway", $"gateway '{config.Gateway}' is not a host address in subnet {subnet}");
            }

            foreach (var (name, address) in config.AuxiliaryAddresses ?? new Dictionary<string, string>())
            {
                var inside = InetAddress.Parse(address) is { } number && subnet.Contains(number);
                found.When(!inside, "IPAM.Config.AuxiliaryAddresses", $"auxiliary address '{name}={address}' is not in subnet {subnet}");
                found.When(inside && address == config.Gateway, "IPAM.Config.AuxiliaryAddresses",
                    $"auxiliary address '{name}={address}' is the gateway");
            }

            if (!string.IsNullOrEmpty(config.IpRange))
            {
                var inside = IpSubnet.Parse(config.IpRange) is { } range && subnet.Contains(range);
                found.When(!inside, "IPAM.Config.IPRange", $"range '{config.IpRange}' is not a part of subnet {subnet}");
            }
        }
    }
}
