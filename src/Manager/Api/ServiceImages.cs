using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>The images that the cluster's services need.</summary>
public static class ServiceImages
{
    public static IReadOnlyCollection<string> Collect(ClusterState state) => [.. ImageNames.ListAll(state)];

    /// <summary>Those among them that give way on a full disk.</summary>
    public static IReadOnlySet<string> ListOldVersions(ClusterState state) => OldVersionImages.List(state);

    /// <summary>The ids of the node's tasks whose containers' own files give way on a full disk.</summary>
    public static IReadOnlyList<string> ListDisposableTasks(ClusterState state, NodeId node) =>
        [.. state.Tasks.OnNode(node).Where(task => FormerContainers.IsDisposable(state, task)).Select(task => task.Id.Value)];

    /// <summary>The ids of the services whose logs the nodes keep.</summary>
    public static IReadOnlyList<string> ListServices(ClusterState state) => [.. state.Services.Keys.Select(id => id.Value)];
}
