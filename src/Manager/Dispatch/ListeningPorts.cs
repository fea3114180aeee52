using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// Finds the ports on which a service's next task will listen, from what nodes have reported of its other tasks. A node that has run none
/// of them could not know when the task is ready for traffic.
/// </summary>
/// <remarks>
/// The newest running task that listens counts, or the last one that ran if none runs. Older history does not: a new version may listen
/// elsewhere, or not at all.
/// </remarks>
internal sealed class ListeningPorts
{
    private readonly Dictionary<ServiceId, BTreeMap<Rank, IReadOnlyList<string>>> services = [];
    private readonly EditBatch batch = new();

    internal IReadOnlyList<string> For(ServiceId service) =>
        services.TryGetValue(service, out var tasks) && tasks.TryGetLastKey(out var best) ? tasks[best] : [];

    internal void Update(ServiceTask? before, ServiceTask? after)
    {
        var (old, now) = (Rank.From(before), Rank.From(after));
        if (old is null && now is null)
            return;
        var service = (after ?? before)!.ServiceId;
        var tasks = services.GetValueOrDefault(service) ?? BTreeMap<Rank, IReadOnlyList<string>>.Empty;
        tasks = old is null ? tasks : tasks.Remove(old, batch);
        tasks = now is null ? tasks : tasks.SetItem(now, after!.Status.Listens, batch);
        if (tasks.Count == 0)
            services.Remove(service);
        else
            services[service] = tasks;
    }

    /// <param name="Level">2: the task runs and listens, 1: it runs, 0: it has ended.</param>
    private sealed record Rank(int Level, DateTimeOffset RunningSince, TaskId Id) : IComparable<Rank>
    {
        /// <summary>Null for a task that never ran, and for one that has neither networks nor reported ports.</summary>
        internal static Rank? From(ServiceTask? task) =>
            task is { RunningSince: { } since } and ({ Spec.Networks.Count: > 0 } or { Status.Listens.Count: > 0 })
                ? new(task.Status.State != TaskState.Running ? 0 : task.Status.Listens.Count > 0 ? 2 : 1, since, task.Id)
                : null;

        public int CompareTo(Rank? other) => Level != other!.Level ? Level.CompareTo(other.Level)
            : RunningSince != other.RunningSince ? RunningSince.CompareTo(other.RunningSince)
            : Id.CompareTo(other.Id);
    }
}
