using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Users.State.Quotas;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Manager.Users.State;

/// <summary>Takes the leader's <see cref="RightsVerdict"/>, unless an entry in between has changed what the policy reads.</summary>
internal static class RightsFence
{
    /// <summary>It is not stored for the request's id: the leader judges the same request again.</summary>
    internal static Refusal Outdated { get; } =
        new(RefusalKind.Conflict, [new("", "the cluster changed while the user's rights were checked. Nothing was changed: try again")]);

    internal static bool NeedsVerdict(ClusterState state, Command command) =>
        command.UserId is { } id && state.Users.GetValueOrDefault(id)?.User.Spec.Role is not (null or UserRole.Admin);

    /// <summary>Null if the command may be applied.</summary>
    internal static Refusal? Check(ClusterState state, Command command) =>
        command.IsDryRun || !IsInForce(command.Rules) || (command.Verdict is null && !NeedsVerdict(state, command)) ? null
        : command.Verdict is { } verdict && verdict.Index >= state.PolicyIndex ? verdict.Refusal
        : Outdated;

    internal static bool IsInForce(int rules) => ApplyChanges.RightsVerdicts.IsIn(rules);

    /// <summary>Older rules clear the index, because the snapshots of the managers that apply them lack it.</summary>
    internal static Applied Advance(ClusterState before, Command command, Applied applied)
    {
        var after = applied.State;
        var index = after.Users.Count == 0 || !IsInForce(command.Rules) ? null
            : applied.Outcome.Refusal is null && (command is not (LeaderCommand or RecordCalls) || ChangesPolicyInput(before, after))
                ? after.Index
            : (ulong?)(after.PolicyIndex ?? after.Index);
        return index == after.PolicyIndex ? applied : applied with { State = after with { PolicyIndex = index } };
    }

    /// <summary>All that the policy may read of the leader's own work. Tasks would outdate every verdict in a busy cluster.</summary>
    private static bool ChangesPolicyInput(ClusterState before, ClusterState after) =>
        after.Services.ChangesSince(before.Services)
            .Any(c => c.Before?.SpecVersion != c.After?.SpecVersion || !Ports(c.Before).SequenceEqual(Ports(c.After)))
        || (QuotaCount.ListUsers(after).Any() && after.Services.ChangesSince(before.Services)
            .Any(c => c.After?.AutoscaleStatus?.Replicas > c.Before?.AutoscaleStatus?.Replicas))
        || after.Owners != before.Owners || after.HasOwners != before.HasOwners
        || after.Nodes.ChangesSince(before.Nodes)
            .Any(c => c.Before?.Status.Addr != c.After?.Status.Addr || c.Before?.ManagerStatus?.Addr != c.After?.ManagerStatus?.Addr);

    private static IEnumerable<PortConfig> Ports(Service? service) => service is null ? [] : ServiceEndpoints.HeldPorts(service);
}
