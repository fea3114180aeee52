using System.Net.NetworkInformation;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Networking;

/// <summary>The MAC address that a spec gives its one task on a macvlan network.</summary>
public static class FixedMac
{
    /// <summary>The option of a network attachment that holds <c>mac_address</c>.</summary>
    public const string Option = "orch.mac-address";

    /// <summary>The reason why the service cannot have the address; null if it can.</summary>
    public static string? FindBlocker(ServiceSpec spec, string address)
    {
        var bytes = PhysicalAddress.TryParse(address, out var parsed) ? parsed.GetAddressBytes() : [];
        var isUnicast = bytes.Length == 6 && (bytes[0] & 1) == 0 && Array.Exists(bytes, part => part != 0);
        if (!isUnicast)
            return $"'{address}' is not a unicast MAC address";
        var hasSeveral = spec.Mode is { IsGlobal: true } or { Replicated.Replicas: > 1 } or { ReplicatedJob.MaxConcurrent: > 1 }
            || AutoscaleOptions.Effective(spec) is { Max: > 1 };
        var overlaps = KeptAddresses.FindStartFirst(spec) is not null || CanaryOptions.Effective(spec) is not null;
        return hasSeveral || overlaps ? $"several tasks of the service would have the MAC address {address} at once" : null;
    }

    internal static IEnumerable<string> List(ServiceSpec spec) =>
        spec.TaskTemplate.Networks.Select(network => network.DriverOpts.GetValueOrDefault(Option)).OfType<string>();
}
