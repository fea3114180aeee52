using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Networking;

/// <summary>
/// The cluster's networks without a tunnel: those of macvlan, and those whose settings and addresses come from a configuration-only
/// network on each node. Neither the routing mesh nor the proxy reaches their tasks, and their subnets may overlap the hosts' own.
/// </summary>
public static class DirectNetworks
{
    public static bool Contains(Network? network) => network is { Driver: MacvlanOptions.Driver } or { ConfigFrom: not null };

    public static bool Contains(NetworkCreateRequest spec) =>
        spec is { Driver: MacvlanOptions.Driver } or { ConfigFrom.Network.Length: > 0 };

    /// <summary>The problems of a request for such a network.</summary>
    public static IEnumerable<Problem> Check(NetworkCreateRequest spec)
    {
        if (spec.Ingress)
            yield return new("Ingress", "the ingress network needs the driver overlay, and settings of its own");
        if (spec.ConfigFrom is { Network: { Length: > 0 } template })
        {
            if (spec.Driver is not (MacvlanOptions.Driver or "bridge"))
                yield return new("ConfigFrom", "a network with each node's own settings needs the driver macvlan or bridge");
            foreach (var field in OwnSettings(spec))
                yield return new(field, $"this setting comes from the configuration network \"{template}\": leave it out");
            yield break;
        }

        if (MacvlanOptions.ParentOf(spec.Options) is null)
            yield return new("Options", "a macvlan network of the cluster needs the option parent: the nodes' interface on its segment");
        foreach (var family in NetworkFamilies.From(spec))
        {
            if (!(spec.Ipam?.Config ?? []).Any(config => config.Subnet is { Length: > 0 } && NetworkFamilies.From(config.Subnet) == family))
                yield return new("IPAM.Config", $"a macvlan network of the cluster needs the {NetworkFamilies.Name(family)} subnet of its segment");
        }
    }

    /// <summary>The members that the request sets, although a configuration-only network would give them.</summary>
    public static IEnumerable<string> OwnSettings(NetworkCreateRequest spec)
    {
        (string Field, bool IsGiven)[] settings =
        [
            ("IPAM", spec.Ipam is { } ipam && (ipam.Config.Count > 0 || ipam.Options is { Count: > 0 })),
            ("Options", spec.Options.Count > 0), ("Internal", spec.Internal), ("EnableIPv6", spec.EnableIpv6 == true),
        ];
        return settings.Where(setting => setting.IsGiven).Select(setting => setting.Field);
    }
}
