using Orchestrator.Manager.Scheduling;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Nodes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Volumes.Scheduling;

/// <summary>
/// Keeps a task off a node that would create an empty folder in place of a volume that has driver options on other nodes. The options are
/// not copied: a node must not choose what another one mounts.
/// </summary>
internal static class ExternalVolumeFit
{
    internal static IEnumerable<NodeTest> Tests(ServiceTask task, CandidateSet set) =>
        ListNames(set.State, task).Select<string, NodeTest>(name => (node, _) => !WouldCreate(node.Node, name));

    internal static string Explain(ServiceTask task, IReadOnlyList<Node> nodes, CandidateSet set)
    {
        var name = ListNames(set.State, task).First(name => nodes.Any(node => WouldCreate(node, name)));
        return $": run \"orch volume create --opt … {name}\" there as on the other nodes, or state the options as driver_opts";
    }

    private static IEnumerable<string> ListNames(ClusterState state, ServiceTask task) =>
        state.NodeIndex.WithDeviceVolumes.Count == 0 ? [] : VolumeMounts.All(task.Spec)
            .Where(mount => VolumeMounts.IsExternal(mount) && VolumeMounts.Policy(mount).Data != VolumeDataMode.Local)
            .Select(mount => mount.Source!).Where(name => NeedsDevice(state, task, name));

    /// <summary>A record names the node whose volume counts. Without one, every node counts that may run the task.</summary>
    private static bool NeedsDevice(ClusterState state, ServiceTask task, string name) =>
        state.Volumes.TryGetValue(name, out var volume)
            ? HasDevice(state.Nodes.GetValueOrDefault(volume.Primary), name)
            : state.NodeIndex.WithDeviceVolumes.Values.Any(node => HasDevice(node, name) && NodeFit.Allows(node, task.Spec));

    /// <summary>A folder of that name may have the data of earlier tasks.</summary>
    private static bool WouldCreate(Node node, string name) =>
        !HasDevice(node, name) && node.Description?.Volumes?.Plain.Any(plain => plain?.Name == name) != true;

    private static bool HasDevice(Node? node, string name) => node?.Description?.Volumes?.Devices.Contains(name) == true;
}
