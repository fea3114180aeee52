using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Decides which registry logins a node gets: for each task that has not ended, the login of its version of the spec.</summary>
internal static class LoginPlan
{
    /// <param name="tasks">The tasks of one node.</param>
    internal static List<AssignedLogin> Plan(ClusterState state, IReadOnlyList<ServiceTask> tasks) => state.RegistryLogins.Count == 0
        ? []
        : [.. tasks.Where(t => !t.Status.State.IsTerminal()).GroupBy(t => t.ServiceId).OrderBy(g => g.Key)
            .SelectMany(g => OfService(state, [.. g]))];

    private static IEnumerable<AssignedLogin> OfService(ClusterState state, List<ServiceTask> tasks)
    {
        if (!state.RegistryLogins.TryGetValue(tasks[0].ServiceId, out var login)
            || !state.Services.TryGetValue(login.ServiceId, out var service))
            return [];
        return tasks.DistinctBy(t => t.Spec, ReferenceEqualityComparer.Instance).Select(t => Choose(state, service, login, t.Spec))
            .OfType<AssignedLogin>().DistinctBy(chosen => chosen.Id);
    }

    /// <summary>
    /// A task of the service's present repository gets the newest login, because tokens expire. A task of an earlier version with another
    /// repository gets that version's login: two repositories of one registry may belong to different accounts.
    /// </summary>
    private static AssignedLogin? Choose(ClusterState state, Service service, RegistryLogin login, TaskSpec spec)
    {
        var (newest, repository) = (login.For(service, spec), RegistryLogin.RepositoryOf(spec));
        if (repository != RegistryLogin.RepositoryOf(service.Spec.TaskTemplate)
            && RegistryLogin.FromHistory(state, service.Id, spec) is { } earlier && earlier.Credentials != newest?.Credentials)
        {
            return new()
            {
                Id = $"{earlier.Id}/{repository}", ServiceId = service.Id, Credentials = earlier.Credentials, Repository = repository,
            };
        }

        return newest is null ? null : new() { Id = newest.Id, ServiceId = service.Id, Credentials = newest.Credentials };
    }
}
