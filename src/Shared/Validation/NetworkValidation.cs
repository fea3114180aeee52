using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Shared.Validation;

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
        found.When(spec.Driver is not (null or "" or "overlay" or "bridge" or MacvlanOptions.Driver), "Driver", $"a network of the cluster cannot have the driver '{spec.Driver}': plugins connect the containers of one host, so leave out the scope, or use overlay or macvlan");
        found.When(NetworkSwitch.Routed.IsOn(spec.Options) && NetworkEncryption.IsOn(spec.Options), "Options",
            "a routed network cannot be encrypted: only packets in a tunnel are");
        found.When(spec.Ingress && (NetworkSwitch.Routed.IsOn(spec.Options) || NetworkSwitch.Multicast.IsOn(spec.Options)), "Options",
            "the ingress network has neither routing nor multicast: put the services on a network of their own");
        found.When(spec.Ingress && spec.Attachable, "Attachable", "containers cannot be attached to the ingress network");
        found.When(spec.Ingress && spec.Internal, "Internal",
            "the ingress network carries connections from outside, so it cannot be internal");
        found.When(spec.Ingress && NetworkEncryption.IsOn(spec.Options), "Options",
            "the ingress network cannot be encrypted: nodes pass on connections to published ports as they came");
        found.When(spec.ConfigOnly, "ConfigOnly", "a configuration-only network belongs to one host: leave out the driver and the scope");
        if (DirectNetworks.Contains(spec))
            found.Add([.. DirectNetworks.Check(spec)]);
        Families(found, spec);
        foreach (var problem in spec.Options.OrderBy(o => o.Key, StringComparer.Ordinal).Select(o => Option(spec.Driver, o.Key, o.Value))
            .OfType<string>())
            found.Add("Options", problem);
        Addresses(found, spec.Ipam);
        return found.Problems;
    }

    /// <summary>An error for an option of a cluster's network; null when it is valid.</summary>
    public static string? Option(string? driver, string name, string value) => name switch
    {
        _ when driver == MacvlanOptions.Driver => MacvlanOptions.Problem(name, value),
        NetworkMtu.Option => NetworkMtu.Problem(value),
        _ when NetworkSwitch.Find(name) is { } known => known.Problem(value),
        _ when name.StartsWith("com.docker.network.", StringComparison.Ordinal) =>
            $"network option '{name}' is for the bridge of one host: leave it out for a network of the cluster",
        _ => $"network option '{name}' is not supported yet",
    };

    private static void Families(ProblemCollector found, NetworkCreateRequest spec)
    {
        var hasIpv6 = spec.EnableIpv6 == true;
        found.When(spec.EnableIpv4 == false && !hasIpv6, "EnableIPv4", "a network without IPv4 needs IPv6: add --ipv6, or enable_ipv6");
        foreach (var subnet in (spec.Ipam?.Config ?? []).Select(c => IpSubnet.Parse(c.Subnet)).OfType<IpSubnet>())
        {
            found.When(subnet.IsV6 && !hasIpv6, "IPAM.Config.Subnet", $"subnet {subnet} needs IPv6: add --ipv6, or enable_ipv6");
            found.When(!subnet.IsV6 && spec.EnableIpv4 == false, "IPAM.Config.Subnet", $"subnet {subnet} needs IPv4, which is disabled");
        }

        found.When(hasIpv6 && NetworkMtu.FromOptions(spec.Options) < NetworkFamilies.MinIpv6Mtu, "Options",
            $"a network with IPv6 needs an MTU of at least {NetworkFamilies.MinIpv6Mtu}");
    }

    private static string? SubnetProblem(string text) => IpSubnet.Parse(text) switch
    {
        { IsV6: false, PrefixLength: >= 8 and <= 29 } => null,
        { IsV6: true, PrefixLength: >= 16 and <= 125 } subnet => subnet.Overlaps(NetworkFamilies.MeshSubnet)
            ? $"overlaps {NetworkFamilies.MeshSubnet}, which the nodes use in the routing mesh"
            : (int)(subnet.Address.Number >> 120) is (>= 0x20 and <= 0x3f) or 0xfc or 0xfd ? null
            : "has neither global (2000::/3) nor unique local (fc00::/7) addresses",
        _ when NetworkFamilies.IsV6(text) => "is not an IPv6 network such as fd00:1::/64, between /16 and /125",
        _ => "is not an IPv4 network such as 10.1.2.0/24, between /8 and /29",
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

            if (SubnetProblem(config.Subnet) is { } problem)
            {
                found.Add("IPAM.Config.Subnet", $"subnet '{config.Subnet}' {problem}");
                continue;
            }

            var subnet = IpSubnet.Parse(config.Subnet)!.Value;
            if (!string.IsNullOrEmpty(config.Gateway))
            {
                var usable = InetAddress.Parse(config.Gateway) is { } gateway && subnet.IsHost(gateway);
                found.When(!usable, "IPAM.Config.Gateway", $"gateway '{config.Gateway}' is not a host address in subnet {subnet}");
            }

            foreach (var (name, address) in config.AuxiliaryAddresses ?? new Dictionary<string, string>())
            {
                var inside = InetAddress.Parse(address) is { } number && subnet.Contains(number);
                found.When(!inside, "IPAM.Config.AuxiliaryAddresses", $"auxiliary address '{name}={address}' is not in subnet {subnet}");
                found.When(inside && InetAddress.Parse(address) == InetAddress.Parse(config.Gateway), "IPAM.Config.AuxiliaryAddresses",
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
