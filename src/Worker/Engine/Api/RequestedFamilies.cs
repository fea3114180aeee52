using System.Collections.Immutable;
using System.Net.Sockets;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Reads the address families of a local network from its request. As with Docker, options can name them too.</summary>
internal static class RequestedFamilies
{
    private const string Ipv4Option = "com.docker.network.enable_ipv4";
    private const string Ipv6Option = "com.docker.network.enable_ipv6";

    internal static (bool Ipv4, bool Ipv6) Read(NetworkCreateRequest request, ImmutableArray<Subnet> subnets, List<Problem> problems)
    {
        var (ipv4, ipv6) = (Switch(Ipv4Option, request.EnableIpv4) ?? true, Switch(Ipv6Option, request.EnableIpv6) ?? false);
        if (!ipv4 && !ipv6)
            problems.Add(new Problem("EnableIPv4", "IPv4 or IPv6 must be enabled: add --ipv6"));
        foreach (var subnet in subnets)
        {
            if (subnet.Family == AddressFamily.InterNetworkV6 && !ipv6)
                problems.Add(new Problem("EnableIPv6", $"subnet {subnet.Prefix} needs IPv6: add --ipv6"));
            else if (subnet.Family == AddressFamily.InterNetwork && !ipv4)
                problems.Add(new Problem("EnableIPv4", $"subnet {subnet.Prefix} needs IPv4: leave out --ipv4=false"));
        }

        return (ipv4, ipv6);

        // Older clients always send false for the member.
        bool? Switch(string option, bool? member)
        {
            if (!request.Options.TryGetValue(option, out var text))
                return member;
            if (bool.TryParse(text, out var isOn) || text is "0" or "1")
                return member == true || isOn || text == "1";
            problems.Add(new Problem($"Options.{option}", $"'{text}' is neither true nor false"));
            return member;
        }
    }

    internal static bool IsSetByMember(NetworkCreateRequest request, string option) =>
        option == Ipv4Option ? request.EnableIpv4 is not null : option == Ipv6Option && request.EnableIpv6 is not null;

    internal static IReadOnlyDictionary<string, string> OtherOptions(NetworkCreateRequest request) =>
        request.Options.Where(option => option.Key is not (Ipv4Option or Ipv6Option)).ToDictionary(StringComparer.Ordinal);
}
