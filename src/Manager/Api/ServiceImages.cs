using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Rules;

namespace Orchestrator.Manager.Api;

/// <summary>The images that the cluster's services need.</summary>
public static class ServiceImages
{
    /// <summary>
    /// The images of every service, of the versions that a rollback can bring back, and of every task that runs by an older spec.
    /// Nodes delete the built images that are not among these, so every stored object that names an image has to be read here.
    /// </summary>
    public static IReadOnlyCollection<string> Collect(ClusterState state) =>
    [
        .. state.Services.Values.SelectMany(service => ImageNames.For(state, service))
            .Union(
                state.StackHistories.Keys.Union(state.Deploys.Keys, StringComparer.Ordinal)
                    .SelectMany(stack => ImageNames.ForStack(state, stack)),
                StringComparer.Ordinal),
    ];

    /// <summary>The ids of the services whose logs the nodes keep.</summary>
    public static IReadOnlyList<string> ListServices(ClusterState state) => [.. state.Services.Keys.Select(id => id.Value)];
}
