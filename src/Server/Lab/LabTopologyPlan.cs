using System.Globalization;
using System.Net;
using Orchestrator.Lab;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Server.Lab;

/// <summary>The flags of <c>lab up</c> that describe the network between the hosts, as the user wrote them.</summary>
internal sealed record LabTopologyRequest
{
    public int Providers { get; init; } = 1;
    public IReadOnlyList<string> Nat { get; init; } = [];
    public IReadOnlyList<string> PublicNat { get; init; } = [];
    public IReadOnlyList<string> Mtu { get; init; } = [];
    public IReadOnlyList<string> PathMtu { get; init; } = [];
    public string? Ipv6 { get; init; }
}

/// <summary>Plans the segments, addresses and packet sizes of a lab's hosts.</summary>
internal static class LabTopologyPlan
{
    internal const string Dual = "dual";
    internal const string Only = "only";

    private const int MinMtu = 576;
    private const int MinIpv6Mtu = 1280;
    private const int MaxMtu = 9000;

    private static readonly IPNetwork PrivateRange = IPNetwork.Parse("100.64.0.0/16");
    private static readonly IPNetwork PublicRange = IPNetwork.Parse("203.0.113.0/24");

    /// <summary>The hosts without their roles. The result is valid only if no problem was added.</summary>
    internal static List<LabHostState> Hosts(int count, IPNetwork subnet, LabTopologyRequest request, List<string> problems)
    {
        if (request.Ipv6 is not (null or Dual or Only))
            problems.Add($"--ipv6 '{request.Ipv6}' must be {Dual} or {Only}");
        if (request.Providers < 1 || request.Providers > count)
            problems.Add($"--providers {request.Providers} must be from 1 to the number of hosts");
        var providers = Math.Clamp(request.Providers, 1, count);
        var (nat, publicNat) = (Numbers("--nat", request.Nat), Numbers("--public-nat", request.PublicNat));
        var (mtus, pathMtus) = (Sizes("--mtu", request.Mtu), Sizes("--path-mtu", request.PathMtu));
        problems.AddRange(nat.Intersect(publicNat).Select(host => $"host{host} cannot have both --nat and --public-nat"));
        problems.AddRange(pathMtus.Where(path => path.Value >= mtus.GetValueOrDefault(path.Key, LabPort.DefaultMtu))
            .Select(path => $"--path-mtu host{path.Key}={path.Value} must be less than the MTU of the host's link"));
        if (nat.Contains(1))
            problems.Add("--nat cannot name host1: the other hosts have to reach the first manager");
        if (nat.Count + publicNat.Count > 0 && request.Ipv6 == Only)
            problems.Add($"--nat and --public-nat translate IPv4, which --ipv6 {Only} leaves out");
        if (nat.Count + publicNat.Count > 0 && Enumerable.Range(0, providers).Select(provider => SubnetOf(subnet, provider))
            .Any(own => Overlap(own, PrivateRange) || Overlap(own, PublicRange)))
            problems.Add($"--subnet {subnet} overlaps {PrivateRange} or {PublicRange}, which hosts behind NAT use");
        return [.. Enumerable.Range(1, count).Select(Host)];

        LabHostState Host(int number)
        {
            var provider = (number - 1) % providers;
            var address = publicNat.Contains(number) ? LabUpPlan.AddressOf(PublicRange, number)
                : nat.Contains(number) ? Private(number).Address
                : request.Ipv6 == Only ? Ipv6(provider, number).Address
                : Ipv4(subnet, provider, number).Address;
            return new()
            {
                Name = $"host{number}", Address = address.ToString(), Provider = provider,
                Nat = publicNat.Contains(number) ? LabNat.OneToOne : nat.Contains(number) ? LabNat.OutboundOnly : LabNat.None,
                Mtu = mtus.TryGetValue(number, out var mtu) ? mtu : null,
                PathMtu = pathMtus.TryGetValue(number, out var path) ? path : null,
            };
        }

        HashSet<int> Numbers(string flag, IEnumerable<string> values) =>
            [.. values.SelectMany(value => value.Split(',')).Select(name => FindHost(flag, name, count, problems)).OfType<int>()];

        Dictionary<int, int> Sizes(string flag, IEnumerable<string> values)
        {
            var (sizes, min) = (new Dictionary<int, int>(), request.Ipv6 is null ? MinMtu : MinIpv6Mtu);
            foreach (var one in values.SelectMany(CsvField.Split))
            {
                if (Integer(one.Value ?? "") is not { } size || size < min || size > MaxMtu)
                    problems.Add($"{flag} '{one.Text}' must be HOST=BYTES with {min} to {MaxMtu} bytes, such as host1=1280");
                else if (FindHost(flag, one.Key, count, problems) is { } number)
                    sizes[number] = size;
            }

            return sizes;
        }
    }

    /// <summary>The number of the host that a flag names; null, with a problem, if the lab has no such host.</summary>
    internal static int? FindHost(string flag, string name, int count, List<string> problems)
    {
        if (Integer(name.StartsWith("host", StringComparison.Ordinal) ? name[4..] : name) is > 0 and var number && number <= count)
            return number;
        problems.Add($"{flag}: '{name}' is not one of host1 to host{count}");
        return null;
    }

    internal static List<LabPort> Ports(LabState state) => [.. state.Hosts.Select((host, index) => Port(state, host, index + 1))];

    private static LabPort Port(LabState state, LabHostState host, int number)
    {
        var (v4, v6) = (Ipv4(state.Network, host.Provider, number), Ipv6(host.Provider, number));
        var segment = state.Hosts.All(other => other.Provider == 0) ? "lan" : $"provider{host.Provider + 1}";
        var first = state.Ipv6 == Only ? v6 : v4;
        var own = first with { Address = IPAddress.Parse(host.Address) };
        var port = host.Nat == LabNat.None
            ? new LabPort(host.Name, segment, state.Ipv6 switch { Dual => [own, v6], _ => [own] }) { MacSource = first.Address }
            : new LabPort(host.Name, $"nat{number}", [Private(number)]) { PublicAddress = LabUpPlan.AddressOf(PublicRange, number) };
        return port with { Mtu = host.Mtu ?? LabPort.DefaultMtu, PathMtu = host.PathMtu, IsOutboundOnly = host.Nat == LabNat.OutboundOnly };
    }

    /// <summary>The providers' subnets follow each other.</summary>
    private static IPNetwork SubnetOf(IPNetwork first, int provider) =>
        new(LabUpPlan.Address(first, provider << (32 - first.PrefixLength)), first.PrefixLength);

    private static LabAddress Ipv4(IPNetwork first, int provider, int host) => In(SubnetOf(first, provider), host);

    private static LabAddress Private(int host) => In(new(LabUpPlan.Address(PrivateRange, host << 8), 24), host);

    private static LabAddress In(IPNetwork subnet, int host) =>
        new(LabUpPlan.AddressOf(subnet, host), subnet, LabUpPlan.Address(subnet, 1));

    private static LabAddress Ipv6(int provider, int host)
    {
        var prefix = string.Create(CultureInfo.InvariantCulture, $"2001:db8:{provider + 1}::");
        return new(
            IPAddress.Parse(string.Create(CultureInfo.InvariantCulture, $"{prefix}{10 + host}")), IPNetwork.Parse(prefix + "/64"),
            IPAddress.Parse(prefix + "1"));
    }

    private static bool Overlap(IPNetwork a, IPNetwork b) => a.Contains(b.BaseAddress) || b.Contains(a.BaseAddress);

    private static int? Integer(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
