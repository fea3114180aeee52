using System.Collections.Immutable;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.Ports;

/// <summary>
/// The ports of services that others hold on this host. Each is a condition until it is free. Only the network thread uses this object.
/// </summary>
internal sealed class PortConflicts(NodeConditions conditions, ILogger log)
{
    private ServiceTable? table;
    private ImmutableArray<PortInUse> conflicts = [];
    private List<string?> holders = [];

    /// <summary>The shim was given all ports again, and another program may have taken some while no shim held them.</summary>
    internal bool ReservationsUnchecked { get; set; }

    internal bool IsEmpty => conflicts.IsEmpty;

    internal bool Contains(HeldPort port) => conflicts.Any(c => new HeldPort(c.Protocol, c.HostIp, c.Port) == port);

    /// <summary>Records the table that was put into force, with the ports of it that could not be reserved.</summary>
    internal void Record(ServiceTable applied, ImmutableArray<PortInUse> found)
    {
        foreach (var conflict in found.Except(conflicts))
            log.PortNotPublished(applied.Version, conflict.Reason);
        (table, conflicts) = (applied, found);
        holders = ReadHolders();
        conditions.SetAll(ConditionTypes.PortConflict, found.Select(conflict => (Subject(conflict), conflict.Reason)));
    }

    /// <summary>The table to publish again, because the holder of a port may have gone; null: that would change nothing.</summary>
    internal ServiceTable? TableToRetry() =>
        ReservationsUnchecked || holders.Contains(null) || !ReadHolders().SequenceEqual(holders, StringComparer.Ordinal) ? table : null;

    /// <summary>Identifies the holder of each port; null for one that the kernel does not list.</summary>
    private List<string?> ReadHolders()
    {
        if (conflicts.IsEmpty)
            return [];
        var sockets = SocketTable.Read();
        return
        [
            .. conflicts.Select(c => sockets.Find(c.Protocol, c.HostIp, c.Port)?.Inode.ToString(CultureInfo.InvariantCulture)),
        ];
    }

    private static string Subject(PortInUse conflict) =>
        $"{(conflict.HostIp is null ? "" : $"{conflict.HostIp}:")}{new HostPort(conflict.Protocol, conflict.Port)}";
}
