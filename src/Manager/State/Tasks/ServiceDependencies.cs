using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Verdicts;

namespace Orchestrator.Manager.State.Tasks;

/// <summary>Guesses which services of its stack a service needs.</summary>
internal static class ServiceDependencies
{
    private const int MaxRead = 50;

    /// <summary>The time for which a peer that shows no sign of readiness may still be starting.</summary>
    private static readonly TimeSpan StartTime = LongWaits.FromSeconds(60);

    /// <summary>The services of its <c>depends_on</c>, and those that it <see cref="Names"/>.</summary>
    internal static IEnumerable<Service> List(ClusterState state, Service service) =>
        (service.Spec.Orch?.DependsOn ?? []).Select(need => state.ServiceIndex.Named(need.Service)).OfType<Service>().Concat(
            state.ServiceIndex.InStack(ProblemSubject.For(service).Stack ?? "").Take(MaxRead).Where(other => Names(state, service, other)));

    /// <summary>A peer that is only guessed may never show its readiness, so it counts as starting only for a limited time.</summary>
    internal static bool WereReady(ClusterState state, Service service, DateTimeOffset time) => List(state, service).All(peer =>
    {
        var isStated = service.Spec.Orch?.DependsOn.Any(need => need.Service == peer.Spec.Name) == true;
        return (FindReadyTime(state, peer) ?? (isStated ? null : FindStart(state, peer) + StartTime)) <= time;
    });

    /// <summary>The time since which a task of the peer is known to listen, to be healthy or to have done its work; else null.</summary>
    private static DateTimeOffset? FindReadyTime(ClusterState state, Service peer)
    {
        var hasEnded = state.Tasks.IndexFor(peer.Id).Counts.Unfinished == 0;
        return state.Tasks.OfService(peer.Id).Take(MaxRead).Where(task => hasEnded ? Completion.IsDone(task) : IsReady(task))
            .Min(task => (DateTimeOffset?)task.UpdatedAt);

        static bool IsReady(ServiceTask task) => task.IsServing && (task.Status.Listens.Count > 0 || Completion.HasCheck(task.Spec));
    }

    /// <summary>The time by which all peers of the service were ready, or should be; null without peers.</summary>
    internal static DateTimeOffset? EstimateReadyTime(ClusterState state, Service service) =>
        List(state, service).Max(peer => (DateTimeOffset?)(FindReadyTime(state, peer) ?? (FindStart(state, peer) + StartTime)));

    private static DateTimeOffset FindStart(ClusterState state, Service peer) =>
        state.Tasks.OfService(peer.Id).Take(MaxRead).FirstOrDefault(task => task.IsServing)?.RunningSince ?? peer.UpdatedAt;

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
