using System.Collections.Immutable;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Standbys;

namespace Orchestrator.Tests.Simulation.Volumes;

/// <summary>
/// The nodes' side of the protocol. A copy is the set of its writes. A node that is cut off keeps the last state that it saw, and its tasks
/// write on until its lease ends.
/// </summary>
internal sealed class SimulatedDisks
{
    private readonly Dictionary<NodeId, (ClusterState State, DateTimeOffset At)> seen = [];
    private readonly Dictionary<(NodeId Node, string Volume), (ulong Epoch, ImmutableHashSet<int> Writes)> active = [];
    private readonly Dictionary<(NodeId Node, string Volume), ImmutableHashSet<int>> replicas = [];
    private readonly Dictionary<string, ImmutableHashSet<int>> acknowledged = [];
    private readonly Dictionary<string, ulong> epochs = [];

    /// <summary>The shared folders whose primaries ran their servers at their last step.</summary>
    private readonly HashSet<(NodeId Node, string Volume, ulong Epoch)> servers = [];
    private int writes;

    internal HashSet<NodeId> CutOff { get; } = [];

    /// <summary>These nodes receive no copy.</summary>
    internal HashSet<NodeId> Full { get; } = [];

    internal ReportVolumes Step(ClusterState state, DateTimeOffset now)
    {
        foreach (var node in state.Nodes.Values.Where(n => n.Status.State == NodeState.Ready && !CutOff.Contains(n.Id)))
            seen[node.Id] = (state, now);
        var reports = new List<NodeVolumeReport>();
        foreach (var volume in state.Volumes.Values)
        {
            foreach (var node in volume.Nodes.Distinct().Where(node => IsConnected(node, now)))
            {
                var kept = volume.FormerCopies.Where(copy => copy.Node == node && copy.Kind != FormerCopyKind.Received);
                reports.Add(new(node, new VolumeReport
                {
                    Name = volume.Name, Id = volume.Id, Epoch = volume.Epoch,
                    Status = node == volume.Primary ? Serve(state, volume, now) : null,
                    Restore = volume.Restore is { IsDownloading: true } restore ? restore with { IsDownloaded = true } : null,
                    FormerCopies = [.. kept.Select(copy => copy with { KeptAs = copy.KeptAs ?? $"{volume.Name}.{copy.Epoch}" })],
                }));
            }

            Write(volume.Name, now);
        }

        return new(reports) { At = now };
    }

    /// <summary>No epoch begins while the server of the last one runs on a node that the leader can ask to stop it.</summary>
    internal void AssertServersAreFenced(ClusterState before, ClusterState after)
    {
        foreach (var volume in before.Volumes.Values.Where(volume => volume.Share is not null && volume.PrimaryIfUp(before) is not null))
        {
            // One entry can end a share without clients and begin the next epoch, as two entries can. Nobody reaches that server.
            if (volume.Share!.Clients.Count == 0 && after.Volumes[volume.Name].Share is null)
                continue;
            var hasPassed = after.Volumes[volume.Name].Epoch > volume.Epoch;
            Assert.False(hasPassed && servers.Contains((volume.Primary, volume.Name, volume.Epoch)), $"{volume.Name} has two servers");
        }
    }

    private bool IsConnected(NodeId node, DateTimeOffset now) => seen.TryGetValue(node, out var last) && last.At == now;

    private VolumeStatus Serve(ClusterState state, OwnedVolume volume, DateTimeOffset now)
    {
        var key = (volume.Primary, volume.Name);
        if (active.GetValueOrDefault(key).Epoch != volume.Epoch)
            active[key] = (volume.Epoch, Activate(state, volume));
        var server = (volume.Primary, volume.Name, volume.Epoch);
        _ = volume is { Share: not null, Reset: null, Move: null or { IsFinal: false } } ? servers.Add(server) : servers.Remove(server);
        var standbys = volume.Standbys.Where(Copy)
            .Select(node => new StandbyStatus { Node = node, Epoch = volume.Epoch, Sequence = (ulong)now.Ticks, SnapshotTime = now });
        return new()
        {
            ActiveEpoch = volume.Epoch, Standbys = [.. standbys], IsServerStopped = volume is { Share: not null, Reset: not null },
            Move = volume.Move is not { } move ? null
                : Copy(move.Target) ? new() { Number = move.Number, IsCaughtUp = true, IsComplete = move.IsFinal }
                : new() { Number = move.Number, Error = "no space" },
        };

        bool Copy(NodeId to)
        {
            if (!IsConnected(to, now) || Full.Contains(to))
                return false;
            replicas[(to, volume.Name)] = active[key].Writes;
            return true;
        }
    }

    /// <summary>
    /// Only a failover, an operator or "volume-data local" lets an epoch begin without a write, and then the record lists the data
    /// that has it.
    /// </summary>
    private ImmutableHashSet<int> Activate(ClusterState state, OwnedVolume volume)
    {
        var data = volume.Origin.Kind switch
        {
            VolumeOriginKind.Move or VolumeOriginKind.Failover => replicas[(volume.Primary, volume.Name)],
            VolumeOriginKind.Existing => active.GetValueOrDefault((volume.Primary, volume.Name)).Writes ?? [],
            _ => [],
        };
        if (!data.IsSupersetOf(acknowledged.GetValueOrDefault(volume.Name, [])))
        {
            Assert.True(
                volume.Origin.Kind is VolumeOriginKind.Failover or VolumeOriginKind.Empty or VolumeOriginKind.Restore
                || (volume.Origin.Kind == VolumeOriginKind.Existing && !volume.Follows(state)),
                $"{volume.Name} has lost a write");
            Assert.Contains(volume.FormerCopies, copy => copy.Kind == FormerCopyKind.Diverged);
        }

        (acknowledged[volume.Name], epochs[volume.Name]) = (data, volume.Epoch);
        return data;
    }

    private void Write(string name, DateTimeOffset now)
    {
        var (writers, serving) = (new List<ServiceTask>(), new List<NodeId>());
        foreach (var (node, (state, at)) in seen)
        {
            if (!state.Volumes.TryGetValue(name, out var known) || (known.Standbys.Count > 0 && now - at >= known.LeaseLength))
                continue;
            var isReplaced = known.Epoch < epochs.GetValueOrDefault(name) && known.Standbys.Count == 0;
            if (servers.Contains((node, name, known.Epoch)) && !isReplaced)
            {
                serving.Add(node);
                Acknowledge(node, name);
            }

            foreach (var task in state.Tasks.OnNode(node).Where(t => t.Status.State == TaskState.Running && SlotVolumes.Mounts(t, name)))
            {
                // A node kills the containers of an epoch that has passed. Without a lease, only an operator passes the epoch on.
                if (!task.IsLive && known.Primary != node)
                    continue;
                var (isUser, isWriter) = (state.VolumeIndex.IsUsedBy(name, task.ServiceId, task.Slot), SlotVolumes.Writes(task, name));
                if (known.Follows(state) ? !isUser && !isWriter : !isUser || known.Primary != node)
                    continue; // it has a volume of its own
                Assert.True(known.Primary == node, $"{task.Name} runs without its data");
                if (!isWriter)
                    continue;
                Assert.True(known.Move is not { IsFinal: true }, $"{task.Name} writes during the final copy");
                if (isReplaced)
                    continue;
                writers.Add(task);
                Acknowledge(node, name);
            }
        }

        Assert.True(writers.Select(task => task.NodeId).Union(serving).Count() <= 1, $"{name} is written on two nodes");
        Assert.True(writers.DistinctBy(task => task.ServiceName).Count() == writers.Count, $"{name} is written by two tasks of a service");
    }

    private void Acknowledge(NodeId node, string name)
    {
        var (epoch, data) = active[(node, name)];
        active[(node, name)] = (epoch, data.Add(++writes));
        acknowledged[name] = acknowledged[name].Add(writes);
    }
}
