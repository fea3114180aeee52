using System.Collections.Immutable;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Worker.Network;

/// <summary>Reads the driver options of an endpoint, which have Docker's names.</summary>
internal static class EndpointOptions
{
    internal const string InterfaceName = "com.docker.network.endpoint.ifname";
    internal const string Sysctls = "com.docker.network.endpoint.sysctls";

    private const string Field = "NetworkingConfig";

    /// <param name="allowsOthers">The network's plugin reads the other options.</param>
    internal static (string? InterfaceName, ImmutableArray<string> Sysctls) Read(
        IReadOnlyDictionary<string, string> options, bool allowsOthers, List<Problem> problems)
    {
        foreach (var option in options.Keys.Where(option => !allowsOthers && option is not (InterfaceName or Sysctls)))
            problems.Add(new(Field, $"driver option '{option}' is not supported for an endpoint: use {InterfaceName} or {Sysctls}"));
        var name = options.GetValueOrDefault(InterfaceName) is { Length: > 0 } given ? given : null;
        // The kernel replaces %d with a number, and keeps the other names for itself.
        if (name is "lo" or "all" or "default"
            || (name is not null && (!InterfaceNames.IsValid(name) || name.Contains('%', StringComparison.Ordinal))))
            problems.Add(new(Field, $"{InterfaceName}: '{name}' is not a name for an interface: use 1 to {InterfaceNames.MaxLength} characters without '/', ':', '%' and spaces, other than lo, all and default"));
        ImmutableArray<string> sysctls = [.. options.GetValueOrDefault(Sysctls, "").Split(',', StringSplitOptions.RemoveEmptyEntries)];
        foreach (var sysctl in sysctls.Where(sysctl => ReadSysctl(sysctl, "eth0") is null))
            problems.Add(new(Field, $"{Sysctls}: '{sysctl}' is not a setting of the interface, such as net.ipv4.conf.IFNAME.log_martians=1"));
        return (name, sysctls);
    }

    /// <summary>
    /// The file below <c>/proc/sys/net</c> and its value; null if the text is not <c>net.FAMILY.KIND.IFNAME.NAME=VALUE</c>.
    /// </summary>
    internal static (string Name, string Value)? ReadSysctl(string text, string link) =>
        text.Split('=') is [var key, { Length: > 0 } value]
        && key.Split('.') is ["net", var family, var kind, "IFNAME" or "ifname", var name]
        && family is "ipv4" or "ipv6" or "mpls" && kind is "conf" or "neigh"
        && name.Length > 0 && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_')
            ? ($"{family}/{kind}/{link}/{name}", value)
            : null;

    internal static bool DisablesIpv6(ImmutableArray<string> sysctls) =>
        sysctls.Any(sysctl => ReadSysctl(sysctl, "") is ("ipv6/conf//disable_ipv6", "1"));
}
