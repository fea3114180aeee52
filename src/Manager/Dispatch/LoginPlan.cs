using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Rules;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Decides which registry logins a node gets: for each task that has not ended, the login for its image's registry.</summary>
internal static class LoginPlan
{
    /// <param name="tasks">The tasks of one node.</param>
    internal static List<RegistryLogin> Plan(ClusterState state, IReadOnlyList<ServiceTask> tasks) => state.RegistryLogins.Count == 0
        ? []
        : [.. tasks.Where(t => !t.Status.State.IsTerminal()).GroupBy(t => t.ServiceId).OrderBy(g => g.Key)
            .SelectMany(g => OfService(state, [.. g]))];

    private static IEnumerable<RegistryLogin> OfService(ClusterState state, List<ServiceTask> tasks)
    {
        if (!state.RegistryLogins.TryGetValue(tasks[0].ServiceId, out var login)
            || !state.Services.TryGetValue(login.ServiceId, out var service))
            return [];
        if (!state.Nodes.TryGetValue(tasks[0].NodeId, out var node) || ClusterCapabilities.LoginsPerRegistry.IsSupportedBy(node))
            return Logins(tasks).OfType<RegistryLogin>();
        // An older node gets a login only while it is the right one for every task that may still download its image.
        return Logins(tasks.Where(t => t.Status.State <= TaskState.Preparing)) is [{ } only] ? [only] : [];

        List<RegistryLogin?> Logins(IEnumerable<ServiceTask> some) =>
            [.. some.Select(t => login.For(service, t.Spec)).DistinctBy(l => l?.Id)];
    }
}
