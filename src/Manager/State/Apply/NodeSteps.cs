using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the commands that add, change and remove nodes.</summary>
internal static class NodeSteps
{
    internal static void Update(Draft draft, UpdateNode command)
    {
        if (!draft.Nodes.TryGetValue(command.Id, out var node))
            draft.Refuse(RefusalKind.NotFound, $"node {command.Id} not found");
        else if (node.Version.Index != command.Version)
            draft.Refuse(RefusalKind.OutOfSequence,
                $"update out of sequence: node {command.Id} is at version {node.Version.Index}, not {command.Version}");
        else if (command.Spec.Role == NodeRole.Worker && IsLastManager(draft, node))
            draft.Refuse(RefusalKind.Conflict, "attempting to demote the last manager of the swarm", "Role");
        else if (command.Spec.Role == NodeRole.Manager && node.Spec.Role == NodeRole.Worker && node.Status.State is NodeState.Down)
            draft.Refuse(RefusalKind.Conflict, $"node {command.Id} is down: it can be promoted when it is back", "Role");
        else
            draft.Put(node with { Spec = command.Spec });
    }

    internal static void Remove(Draft draft, RemoveNode command)
    {
        if (!draft.Nodes.TryGetValue(command.Id, out var node))
        {
            draft.Refuse(RefusalKind.NotFound, $"node {command.Id} not found");
        }
        else if (node.Spec.Role == NodeRole.Manager || node.ManagerStatus is not null)
        {
            draft.Refuse(
                RefusalKind.Conflict, $"node {command.Id} is a manager of this cluster; it must be demoted to worker before removal");
        }
        else if (node.Status.State != NodeState.Down && !command.Force)
        {
            draft.Refuse(RefusalKind.Conflict, $"node {command.Id} is not down and can't be removed");
        }
        else if (!command.Force && VolumeRequestSteps.DescribeOnlyCopies(draft, command.Id) is { } reason)
        {
            draft.Refuse(RefusalKind.Conflict, reason);
        }
        else
        {
            VolumeRequestSteps.AbandonUnwritten(draft, command.Id);
            draft.Remove(StoredKinds.Nodes, command.Id);
            draft.Remove(StoredKinds.MeasuredNodes, command.Id);
            draft.Remove(StoredKinds.MeasuredStacks, command.Id);
            AttachmentSteps.DetachAll(draft, command.Id);
            draft.Revoke(command.Id, RevocationKind.Removed);
            foreach (var task in draft.Tasks.OnNode(command.Id).Where(t => !t.Status.State.IsTerminal()))
                draft.Put(task, task with
                {
                    Status = task.Status with { State = TaskState.Orphaned, Timestamp = draft.At, Message = "node removed", Err = null },
                });
        }
    }

    internal static void Join(Draft draft, JoinNode command)
    {
        if (!draft.Nodes.ContainsKey(command.Node.Id))
            draft.Put(command.Node with { CreatedAt = draft.At });
    }

    private static NodeVolumes? KnownVolumes(Draft draft, NodeVolumes? volumes) =>
        volumes is null || draft.Has(ApplyChanges.DeviceInventory) ? volumes : volumes with { Devices = [] };

    internal static void Register(Draft draft, RegisterNode command)
    {
        if (draft.Nodes.TryGetValue(command.Id, out var node))
        {
            // An agent that does not know its own address sends none, and the stored one is kept.
            var port = command.Address.LastIndexOf(':');
            var address = command.Address.Length == 0 ? node.Status.Addr : port < 0 ? command.Address : command.Address[..port]
                .Trim('[', ']');
            var description = command.Description with
            {
                TlsInfo = command.Description.TlsInfo ?? node.Description?.TlsInfo,
                Volumes = draft.Has(ApplyChanges.VolumeInventory) ? KnownVolumes(draft, command.Description.Volumes) : null,
                TunnelMtu = draft.Has(ApplyChanges.PathMtus) ? command.Description.TunnelMtu : null,
                HeapLimitBytes = draft.Has(ApplyChanges.HeapLimits) ? command.Description.HeapLimitBytes : null,
                Boot = draft.Has(ApplyChanges.NodeBoots) ? command.Description.Boot : null,
                HasGlusterFs = draft.Has(ApplyChanges.SharedFolders) ? command.Description.HasGlusterFs : null,
                LacksGlusterServer = draft.Has(ClusterCapabilities.FolderServers) ? command.Description.LacksGlusterServer : null,
                NeedsVrrp2 = draft.Has(ClusterCapabilities.VrrpNeeds) ? command.Description.NeedsVrrp2 : null,
                HostAddresses = draft.Has(ClusterCapabilities.StoredAccess) ? command.Description.HostAddresses : [],
                DeniedPorts = draft.Has(ClusterCapabilities.ClosedPorts) ? command.Description.DeniedPorts : null,
                PublishAddress = draft.Has(ClusterCapabilities.ClosedPorts) ? command.Description.PublishAddress : null,
                CsiInfo = draft.Has(ApplyChanges.ClusterVolumes) ? command.Description.CsiInfo : [],
                UsedRanges = draft.Has(ApplyChanges.ComposeNetworks)
                    ? command.Description.UsedRanges
                    : [.. command.Description.UsedRanges.Select(WithoutNetwork)],
            };
            (node, description) = WireGuardSteps.Register(draft, node, description);
            var conditions = draft.Has(ApplyChanges.NodeConditions) ? command.Conditions : [];
            var hasNumbers = draft.Has(ApplyChanges.NodeNumbers);
            var status = new NodeStatus
            {
                State = NodeState.Ready, Addr = address, Conditions = conditions, LastSilentSince = node.Status.LastSilentSince,
            };
            if (draft.Has(ApplyChanges.FailedDisks))
                status = WithFailedDisks(status);
            var next = node with
            {
                BoundAddr = hasNumbers ? command.BoundAddress : null,
                Description = description,
                Status = draft.Has(ApplyChanges.PlannedStops) ? WithStop(status, node.Status, command.Stop, draft.At) : status,
                ClusterAddr = port < 0 ? node.ClusterAddr : command.Address,
                DataPathAddr = string.IsNullOrEmpty(command.DataAddress) ? null : command.DataAddress,
            };
            draft.Record(
                hasNumbers ? next with { Number = NodeNumberPlan.Choose(draft.State, node, next, draft.Version.Index) } : next);
        }
    }

    private static UsedRange WithoutNetwork(UsedRange range) => range is { Network: not null } ? range with { Network = null } : range;

    internal static void ConfirmTls(Draft draft, ConfirmNodeTls command)
    {
        if (draft.Nodes.TryGetValue(command.Id, out var node) && node.Description?.TlsInfo != command.Tls)
            draft.Record(node with { Description = (node.Description ?? new()) with { TlsInfo = command.Tls } });
    }

    internal static void SetManager(Draft draft, SetManager command)
    {
        if (!draft.Nodes.TryGetValue(command.Id, out var node))
            return;
        if (command.Address is { } address && node.Spec.Role == NodeRole.Manager)
        {
            var next = new ManagerStatus { Addr = address, Member = command.Member ?? node.ManagerStatus?.Member };
            if (next != node.ManagerStatus)
                draft.Record(node with { ManagerStatus = next });
        }
        else if (command.Address is null && node.Spec.Role == NodeRole.Worker && node.ManagerStatus is not null)
        {
            draft.Record(node with { ManagerStatus = null });
            draft.Revoke(command.Id, RevocationKind.Demoted);
        }
    }

    internal static void Leave(Draft draft, LeaveNode command)
    {
        if (!draft.Nodes.TryGetValue(command.Id, out var node))
            return;
        if (IsLastManager(draft, node))
        {
            draft.Refuse(RefusalKind.Conflict, $"node {command.Id} is the last manager of the swarm: its leaving ends the swarm");
            return;
        }

        draft.Put(
            node with
            {
                Description = node.Description is { Volumes: not null } known ? known with { Volumes = null } : node.Description,
                Spec = node.Spec with { Role = NodeRole.Worker },
                Status = node.Status with
                {
                    State = NodeState.Down, Message = "the node left the swarm", SilentSince = null, Conditions = [],
                    ShutdownAt = null, Stop = null, DataRootFailedAt = null, VolumeDiskFailedAt = null,
                },
            });
        AttachmentSteps.DetachAll(draft, command.Id);
    }

    internal static void ForceNewCluster(Draft draft, ForceNewCluster command)
    {
        // The state may be old, and tasks may have written since.
        foreach (var volume in draft.State.Volumes.Values.Where(volume => volume.IsUnwritten))
            VolumeSteps.Put(draft, volume with { Status = volume.Status with { IsWritten = null } });
        LifetimeSteps.Suspend(draft);

        foreach (var node in draft.NodeIndex.Managers.Values)
        {
            if (node.Id == command.Self)
                draft.Put(
                    node with
                    {
                        Spec = node.Spec with { Role = NodeRole.Manager },
                        ManagerStatus = new() { Addr = command.Address, Member = command.Member },
                    });
            else
            {
                draft.Put(
                    node with
                    {
                        Spec = node.Spec with { Role = NodeRole.Worker }, ManagerStatus = null,
                        Status = node.Status with
                        {
                            State = NodeState.Down, Message = "the swarm was begun anew without this manager", SilentSince = null,
                        },
                    });
                draft.Revoke(node.Id, RevocationKind.Demoted);
            }
        }
    }

    /// <summary>Decisions read these fields and not the conditions, which an older manager stores too.</summary>
    private static NodeStatus WithFailedDisks(NodeStatus status) => status with
    {
        DataRootFailedAt = status.Conditions.FirstOrDefault(condition => condition.IsFailureOf(DiskUses.DataRoot))?.Since,
        VolumeDiskFailedAt = status.Conditions.FirstOrDefault(condition => condition.IsFailureOf(DiskUses.Volumes))?.Since,
    };

    private static NodeStatus WithStop(NodeStatus next, NodeStatus before, PlannedStop? stop, DateTimeOffset now) =>
        stop?.Stage >= StopStage.Handover
            ? next with { Stop = stop, ShutdownAt = before.ShutdownAt ?? now }
            : next with
            {
                Stop = stop, LastShutdown = before.ShutdownAt is { } from ? new() { From = from, Until = now } : before.LastShutdown,
            };

    private static bool IsLastManager(Draft draft, Node node) =>
        node.Spec.Role == NodeRole.Manager && draft.NodeIndex.Managers.Values.Count(n => n.Spec.Role == NodeRole.Manager) == 1;

    internal static void SetState(Draft draft, SetNodeState command)
    {
        if (draft.Nodes.TryGetValue(command.Id, out var node) && node.Status.State != command.State)
        {
            var since = draft.Has(ApplyChanges.NodeLossTimeout) ? command.SilentSince : null;
            var message = node.Status.ShutdownAt is null ? command.Message : "the node has shut down";
            var status = node.Status with { State = command.State, Message = message, SilentSince = since };
            if (since is not null && draft.Has(ClusterCapabilities.StandIns))
                status = status with { LastSilentSince = since };
            draft.Record(node with { Status = status });
        }
    }
}
