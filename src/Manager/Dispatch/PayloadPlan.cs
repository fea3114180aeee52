using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// Decides which secrets, configs and registry credentials a node is sent or has to delete. It has only those of its own tasks that have
/// not ended. Their bytes never change, so it is enough to remember the ids that were sent.
/// </summary>
internal sealed record PayloadPlan(
    IReadOnlyList<AssignedPayload> Secrets, IReadOnlyList<AssignedPayload> Configs, IReadOnlyList<AssignedLogin> Logins,
    IReadOnlyList<string> Removed)
{
    internal static PayloadPlan None { get; } = new([], [], [], []);

    /// <summary>Whether the task's node may need a payload for it.</summary>
    internal static bool Concerns(ClusterState state, ServiceTask task) =>
        task.Spec.ContainerSpec is { Secrets.Count: > 0 } or { Configs.Count: > 0 } || state.RegistryLogins.ContainsKey(task.ServiceId);

    internal bool IsEmpty => Secrets.Count + Configs.Count + Logins.Count + Removed.Count == 0;

    internal static PayloadPlan Plan(ClusterState state, IReadOnlyList<ServiceTask> tasks, ImmutableHashSet<string> sent)
    {
        var logins = LoginPlan.Plan(state, tasks);
        var specs = tasks.Where(t => !t.Status.State.IsTerminal()).Select(t => t.Spec.ContainerSpec).OfType<ContainerSpec>()
            .Distinct(ReferenceEqualityComparer.Instance)
            .Cast<ContainerSpec>().Where(s => s.Secrets.Count + s.Configs.Count > 0).ToList();
        if (specs.Count == 0 && logins.Count == 0 && sent.IsEmpty)
            return None;
        var secrets = Ids(specs.SelectMany(s => s.Secrets).Select(r => r.SecretId));
        var configs = Ids(specs.SelectMany(s => s.Configs).Select(r => r.ConfigId));
        return new(
            Take(secrets.Except(sent).Select(state.FindPayload)),
            Take(configs.Except(sent).Select(state.FindPayload)),
            [.. logins.Where(l => !sent.Contains(l.Id))],
            [.. sent.Except(secrets).Except(configs).Except(logins.Select(l => l.Id)).Order(StringComparer.Ordinal)]);

        // A payload that was removed while its tasks still run is not sent: the nodes have it already, or report that it is missing.
        static List<AssignedPayload> Take(IEnumerable<StoredPayload?> wanted) =>
            [.. wanted.OfType<StoredPayload>().Select(AssignedPayload.From)];
    }

    internal ImmutableHashSet<string> After(ImmutableHashSet<string> sent) =>
        sent.Except(Removed).Union(Secrets.Concat(Configs).Select(p => p.Id)).Union(Logins.Select(l => l.Id));

    private static ImmutableSortedSet<string> Ids(IEnumerable<string> ids) => ids.ToImmutableSortedSet(StringComparer.Ordinal);
}
