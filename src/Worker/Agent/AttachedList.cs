using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Worker.Agent;

/// <summary>The list of this host's manually attached containers that the managers get.</summary>
internal static class AttachedList
{
    /// <param name="pending">Addresses that are requested, or assigned but not yet on a record. They replace the record's.</param>
    internal static IReadOnlyList<AttachedContainer> Build(
        IReadOnlyList<ContainerSnapshot> containers, IReadOnlyList<AttachedContainer> pending)
    {
        var asked = pending.Select(w => (w.ContainerId, w.NetworkId)).ToHashSet();
        var recorded = containers.SelectMany(c => c.State.Attached, (c, a) => new AttachedContainer
        {
            ContainerId = c.Id,
            Name = c.Container.Name,
            NetworkId = new(a.NetworkId),
            Aliases = a.Aliases,
            Address = a.Address,
            Address6 = a.Address6,
        });
        return [.. recorded.Where(c => !asked.Contains((c.ContainerId, c.NetworkId))), .. pending];
    }
}
