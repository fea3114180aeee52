using System.Runtime.CompilerServices;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Worker.Network.State;

/// <summary>
/// Indexes the ports of sandboxes and service tables by number. Both are immutable, so an index is valid as long as its subject lives.
/// </summary>
internal sealed class PortIndex
{
    /// <summary>A search through so few ports is as fast as an index, and keeps no memory.</summary>
    private const int MaxSearched = 16;

    private readonly ConditionalWeakTable<Sandbox, ILookup<HostPort, BoundPort>> sandboxes = [];
    private readonly ConditionalWeakTable<ServiceTable, ILookup<HostPort, PublishedPort>> tables = [];

    internal IEnumerable<BoundPort> Find(Sandbox sandbox, HostPort port) => sandbox.Ports.Length <= MaxSearched
        ? sandbox.Ports.Where(other => Key(other) == port)
        : sandboxes.GetValue(sandbox, static s => s.Ports.ToLookup(Key))[port];

    internal IEnumerable<PublishedPort> Find(ServiceTable table, HostPort port) =>
        tables.GetValue(table, static t => t.Ports.ToLookup(other => new HostPort(other.Protocol, other.Port)))[port];

    private static HostPort Key(BoundPort port) => new(port.Protocol, port.HostPort);
}
