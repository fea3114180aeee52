using System.Globalization;
using System.Net.Sockets;
using Orchestrator.Linux;

namespace Orchestrator.Worker.Network.Bridge;

/// <summary>
/// The size of the kernel's neighbour table of a family. Its limit counts the entries of all network namespaces together, and each
/// container has an entry for each task that it talks to. The default of 1,024 is full with about 32 containers; then the kernel drops
/// packets.
/// </summary>
internal static class NeighbourTable
{
    private static readonly (string Name, int Minimum)[] Thresholds = [("gc_thresh3", 65536), ("gc_thresh2", 49152), ("gc_thresh1", 8192)];

    /// <summary>Raises the thresholds and never lowers one. They exist only in the machine's initial network namespace.</summary>
    internal static void Raise(AddressFamily family)
    {
        foreach (var (name, minimum) in Thresholds)
        {
            var setting = $"{(family == AddressFamily.InterNetworkV6 ? "ipv6" : "ipv4")}/neigh/default/{name}";
            if (int.TryParse(NetSysctl.Read(setting), CultureInfo.InvariantCulture, out var now) && now < minimum)
                NetSysctl.Ensure(setting, minimum.ToString(CultureInfo.InvariantCulture));
        }
    }
}
