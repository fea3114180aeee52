using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State;

/// <summary>The net changes of the watched objects between two states, for a watcher that has missed the entries between them.</summary>
internal static class StateDiff
{
    internal static IEnumerable<ObjectChange> Between(ClusterState earlier, ClusterState now) =>
        now.Tasks.ChangesSince(earlier.Tasks).Select(change => (Before: (object?)change.Before, After: (object?)change.After))
            .Concat(StoredKinds.All.Where(kind => kind.IsWatched).SelectMany(kind => kind.Changes(earlier, now)))
            .Append((earlier.Swarm, now.Swarm))
            .Where(((object? Before, object? After) pair) => !Equals(Stamp(pair.Before), Stamp(pair.After)))
            .Select(pair => ObjectChange.Between(pair.Before, pair.After));

    /// <summary>
    /// Changes with every write. References do not suffice: a state from a snapshot shares no object with the one before.
    /// A record without a version is its own stamp. If it holds a list, it can count as changed although it is equal.
    /// </summary>
    private static object? Stamp(object? stored) => stored switch
    {
        ServiceTask task => (task.Version, task.UpdatedAt),
        Service service => (service.Version, service.UpdatedAt),
        Node node => (node.Version, node.UpdatedAt),
        Network network => network.Version,
        StoredClusterVolume volume => (volume.Version, volume.UpdatedAt),
        StoredPayload payload => (payload.Version, payload.UpdatedAt),
        Swarm swarm => (swarm.Version, swarm.UpdatedAt),
        _ => stored,
    };
}
