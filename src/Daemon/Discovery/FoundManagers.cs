using System.Collections.Concurrent;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Daemon.Discovery;

/// <summary>
/// The addresses at which a search has found managers. They take the place of the stored ones until the log has them. Each expires, so
/// that it cannot hide a later address. Thread-safe.
/// </summary>
internal sealed class FoundManagers(TimeProvider time)
{
    /// <summary>A search that goes on confirms an address after this time.</summary>
    private static readonly TimeSpan RefreshAfter = TimeSpan.FromSeconds(20);

    /// <summary>The rest is enough for an election, and for the managers to register.</summary>
    internal static readonly TimeSpan Lifetime = RefreshAfter + TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<(NodeId, ulong?), (string Address, long At)> found = new();
    private IReadOnlyList<ManagerPeer> listed = [];

    internal void Add(ManagerPeer manager) => found[(manager.NodeId, manager.Member)] = (manager.Address, time.GetTimestamp());

    /// <summary>Takes the leader's list, from one session at a time. An address that the leader has, or had last, is not newer.</summary>
    internal void Forget(IReadOnlyList<ManagerPeer> managers)
    {
        foreach (var manager in managers.Concat(listed).Where(manager => Find(manager, Lifetime) == manager.Address))
            found.TryRemove((manager.NodeId, manager.Member), out _);
        listed = managers;
    }

    /// <summary>The manager with the address at which it was found; null if it was not.</summary>
    internal ManagerPeer? Locate(ManagerPeer manager) =>
        Find(manager, Lifetime) is { } address ? manager with { Address = address } : null;

    internal bool IsFresh(ManagerPeer manager) => Find(manager, RefreshAfter) is not null;

    private string? Find(ManagerPeer manager, TimeSpan maxAge) =>
        found.TryGetValue((manager.NodeId, manager.Member), out var entry) && time.GetElapsedTime(entry.At) < maxAge ? entry.Address : null;
}
