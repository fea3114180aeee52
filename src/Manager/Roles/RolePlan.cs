using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Roles;

/// <summary>The leader's next step towards the requested roles.</summary>
/// <param name="Commands">Written to the log first.</param>
/// <param name="Remove">Removed from the Raft group after that, one member at a time.</param>
/// <param name="Waits">Requested changes that are not possible yet, one sentence each.</param>
internal sealed record RoleDecision(ImmutableArray<Command> Commands, ManagerMember? Remove, ImmutableArray<string> Waits);

/// <summary>
/// Plans promotions and demotions. Roles change in steps, and a crash between any two of them does no harm. Promotion: the spec changes,
/// then <see cref="Node.ManagerStatus"/> is set, then the node starts its manager and asks to be admitted. Demotion: the spec changes, then
/// the member leaves the Raft group, then <see cref="Node.ManagerStatus"/> is cleared, which notifies the node.
/// </summary>
internal static class RolePlan
{
    internal static RoleDecision Plan(ClusterState state, ManagersView view, DateTimeOffset now)
    {
        var commands = ImmutableArray.CreateBuilder<Command>();
        var waits = ImmutableArray.CreateBuilder<string>();
        ManagerMember? remove = null;
        foreach (var node in state.NodeIndex.Managers.Values)
        {
            var member = view.Find(node.Id);
            if (node.Spec.Role == NodeRole.Manager)
            {
                if (node.ManagerStatus is null && node.Status.State != NodeState.Ready)
                    waits.Add($"node {node.Id} becomes a manager when it is ready; it is {Describe(node.Status.State)}");
                else if (Address(node) is { } address && address != node.ManagerStatus?.Addr)
                    commands.Add(new SetManager(node.Id, address) { At = now });
            }
            else if (node.ManagerStatus is not null && member is null)
            {
                commands.Add(new SetManager(node.Id, null) { At = now });
            }
        }

        foreach (var member in view.Members.OrderBy(m => m.Node == view.Self))
        {
            var node = member.Node is { } id ? state.Nodes.GetValueOrDefault(id) : null;
            if (node is { Spec.Role: NodeRole.Manager }
                || (node is { Spec.Role: NodeRole.Worker, ManagerStatus: null } && member.Node == view.Self && view.Members.Length == 1))
                continue;
            if (view.Members.Length > 1 && view.HasQuorumWithout(member.Key))
                remove ??= member;
            else
                waits.Add(NoQuorum(node?.Id.Value ?? $"{member.Key.Value:x}"));
        }

        return new(commands.ToImmutable(), remove, waits.ToImmutable());
    }

    /// <summary>Refuses a demotion that could only wait, because the remaining managers would have no majority.</summary>
    internal static Refusal? Refuse(ClusterState state, ManagersView view, Command command)
    {
        var leaves = command switch
        {
            UpdateNode { Spec.Role: NodeRole.Worker } update => update.Id,
            LeaveNode leave => leave.Id,
            _ => (NodeId?)null,
        };
        if (leaves is not { } id || !state.Nodes.TryGetValue(id, out var node) || node.Spec.Role != NodeRole.Manager)
            return null;
        return view.Members.Length > 1 && view.Find(id) is { } member && !view.HasQuorumWithout(member.Key)
            ? new(RefusalKind.Conflict, [new("Role", NoQuorum(id.Value))])
            : null;
    }

    /// <summary>The address at which other nodes reach this one, <c>host:port</c>; null if it is not known.</summary>
    internal static string? Address(Node node) =>
        node.ClusterAddr is { Length: > 0 } reported ? reported
        : node.ManagerStatus is { Addr.Length: > 0 } manages ? manages.Addr
        : null;

    private static string NoQuorum(string node) =>
        $"manager {node} is needed for a majority, because too few of the other managers can be reached; bring an unreachable manager back, or demote that one first";

    private static string Describe(NodeState state) => state switch
    {
        NodeState.Down => "down",
        NodeState.Disconnected => "disconnected",
        _ => "not heard from yet",
    };
}
