using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;

namespace Orchestrator.Manager.Api;

/// <summary>The images that the cluster's services need.</summary>
public static class ServiceImages
{
    public static IReadOnlyCollection<string> Collect(ClusterState state) => [.. ImageNames.ListAll(state)];

    /// <summary>The ids of the services whose logs the nodes keep.</summary>
    public static IReadOnlyList<string> ListServices(ClusterState state) => [.. state.Services.Keys.Select(id => id.Value)];
}
