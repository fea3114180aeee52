using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Backups.State;

/// <summary>Makes the state with which a swarm begins again from a backup, with a single manager on a new host.</summary>
public static class RestorePlan
{
    /// <summary>
    /// The distance between the backup's index and the start of the new log. The nodes have seen changes that were made after it, and
    /// refuse versions that are older than those (as etcd's <c>--bump-revision</c>).
    /// </summary>
    private const ulong IndexBump = 1_000_000_000;

    /// <summary>A node that was off during more takeovers than this has to be told its manager.</summary>
    private const int MaxPredecessors = 8;

    /// <summary>
    /// The former manager that the new host replaces, with its id and labels; null if none matches. It is the manager with the same
    /// address, because the workers accept only its id there, or else the one with the same host name.
    /// </summary>
    public static Node? Former(ClusterState backup, string address, string hostname)
    {
        var managers = backup.Nodes.Values.Where(n => n.ManagerStatus is not null).ToList();
        return managers.Find(n => n.ManagerStatus!.Addr == address)
            ?? (managers.Where(n => n.Description?.Hostname == hostname).ToList() is [var only] ? only : null);
    }

    /// <param name="self">The new host, as the only manager.</param>
    public static ClusterState Make(ClusterState backup, Node self, DateTimeOffset now) =>
        Apply(backup, self, now, (draft, force) =>
        {
            foreach (var manager in draft.Nodes.Values.Where(n => n.ManagerStatus is not null).ToList())
                AttachmentSteps.DetachAll(draft, manager.Id); // containers that were not the swarm's, on disks that are lost
            draft.Put(self with { CreatedAt = draft.Nodes.GetValueOrDefault(self.Id)?.CreatedAt ?? now });
            NodeSteps.ForceNewCluster(draft, force);

            // Nodes follow a successor by themselves, but a restored backup only when an operator sends them.
            draft.Record(draft.Swarm! with { RestoredAt = now, Predecessors = null });
            PauseSteps.Pause(draft, self.Id);
            foreach (var task in draft.Tasks.OnNode(self.Id).Where(t => !t.Status.State.IsTerminal()))
                draft.Put(
                    task, task with
                    {
                        Status = task.Status with
                        {
                            State = TaskState.Orphaned, Timestamp = now, Message = "the swarm was restored on a new host", Err = null,
                        },
                    });
        });

    /// <summary>
    /// Makes a worker the only manager. Its tasks go on, and the former manager's disk may come back. The other workers are unknown until
    /// they have followed.
    /// </summary>
    public static ClusterState TakeOver(ClusterState copy, NodeId worker, ManagerStatus status, DateTimeOffset now)
    {
        var self = copy.Nodes[worker] with { ManagerStatus = status };
        return Apply(copy, self, now, (draft, force) =>
        {
            var former = draft.NodeIndex.Managers.Values.Select(node => MemberNumber.For(node.Id, node.ManagerStatus?.Member).Value);
            List<ulong> predecessors = [.. (draft.Swarm!.Predecessors ?? []).Concat(former).TakeLast(MaxPredecessors)];
            draft.Put(self);
            NodeSteps.ForceNewCluster(draft, force);
            draft.Record(draft.Swarm! with { RestoredAt = now, Predecessors = predecessors });
            foreach (var other in draft.Nodes.Values.Where(node => node.Id != worker && node.Status.State == NodeState.Ready).ToList())
                NodeSteps.SetState(draft, new(other.Id, NodeState.Unknown, "the node has not followed the takeover yet") { At = now });
        });
    }

    private static ClusterState Apply(ClusterState backup, Node self, DateTimeOffset now, Action<Draft, ForceNewCluster> change)
    {
        var force =
            new ForceNewCluster(self.Id, self.ManagerStatus!.Addr, self.ManagerStatus.Member) { At = now, Rules = ApplyRules.Newest };
        var applied = CommandApplier.Run(backup, backup.Index + IndexBump, force, (draft, _) =>
        {
            change(draft, force);
            return null;
        });
        return applied.Fault is { } fault
            ? throw new BackupException($"the state in the backup cannot be used: {fault.Message}", fault)
            : applied.State;
    }
}
