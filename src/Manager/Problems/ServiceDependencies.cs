using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Manager.Problems;

/// <summary>Guesses which services of its stack a service needs.</summary>
internal static class ServiceDependencies
{
    private const int MaxRead = 50;

    /// <summary>
    /// Whether a variable or an argument has the other's name as a word of its own, as <c>postgres://app@db:5432</c> has <c>db</c>. A
    /// service with routes is seldom the dependency: its name is often that of the database or of its user too.
    /// </summary>
    internal static bool Names(ClusterState state, Service service, Service other)
    {
        var (prefix, name) = ($"{ProblemSubject.For(service).Stack}_", other.Spec.Name);
        if (other.Id == service.Id || state.RouteIndex.Forwards(other.Id) || !name.StartsWith(prefix, StringComparison.Ordinal)
            || service.Spec.TaskTemplate.ContainerSpec is not { } container)
            return false;
        var texts = container.Env.Select(variable => variable.Split('=', 2)[^1]).Concat(container.Args).Concat(container.Command);
        return texts.SelectMany(text => text.Split([' ', ':', '/', '@', '=', ',', ';', '"', '\'', '(']))
            .Any(word => word == name || word == name[prefix.Length..]);
    }

    /// <summary>One that has ended or is scaled to zero. That is no problem of its own.</summary>
    internal static Service? FindIdle(ClusterState state, Service service) => ProblemSubject.For(service).Stack is { } stack
        ? state.ServiceIndex.InStack(stack).Take(MaxRead).FirstOrDefault(other =>
            !other.Spec.Mode.IsJob && Names(state, service, other) && !state.Tasks.OfService(other.Id).Any(task => task.IsServing))
        : null;
}
