using Orchestrator.Manager.State;
using Orchestrator.Shared.Model.Compatibility;

namespace Orchestrator.Manager.Volumes.State;

/// <summary>The leader's guard for the members of <see cref="ClusterCapabilities.VolumeIncidents"/>.</summary>
internal static class VolumeIncidents
{
    internal static bool AreStored(ClusterState state) =>
        state.NodeIndex.Outdated.Count == 0 || ClusterCapabilities.VolumeIncidents.IsAvailable(state.NodeIndex.Managers.Values);
}
