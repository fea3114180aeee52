using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Networking;

/// <summary>A multiset of published ports that evaluates <see cref="PortConfig.ConflictsWith"/> for all of them in constant time.</summary>
public sealed class PortSet
{
    /// <summary>The limit for the ports of a service or a container: every port of TCP and of UDP.</summary>
    public const int MaxPorts = 2 * 65_535;

    /// <summary>Each port counts under its address, which is empty for all addresses, and under null.</summary>
    private readonly Dictionary<(int Port, string Protocol, string? Address), int> counts = [];

    public void Add(PortConfig port) => Change(port, 1);

    /// <summary>Removes a port that was added.</summary>
    public void Remove(PortConfig port) => Change(port, -1);

    public bool ConflictsWith(PortConfig port) =>
        !port.IsChosenByNode && (string.IsNullOrEmpty(port.HostIp) ? Has(port, null) : Has(port, "") || Has(port, port.HostIp));

    private bool Has(PortConfig port, string? address) => counts.GetValueOrDefault((port.PublishedPort, port.Protocol, address)) > 0;

    private void Change(PortConfig port, int by)
    {
        foreach (var address in (ReadOnlySpan<string?>)[null, port.HostIp ?? ""])
        {
            var key = (port.PublishedPort, port.Protocol, address);
            counts[key] = counts.GetValueOrDefault(key) + by;
        }
    }
}
