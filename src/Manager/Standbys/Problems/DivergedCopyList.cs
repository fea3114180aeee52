using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Standbys.Problems;

/// <summary>Asks a node for the bytes in one of its volumes. Null: the node has not responded, or has no such volume.</summary>
public delegate Task<long?> MeasureVolume(ClusterState state, Node node, string name, CancellationToken stop);

/// <param name="Name">The name of the local volume that the node has made of it.</param>
/// <param name="VolumeId">A copy of a later volume may get the same name.</param>
/// <param name="Owner">Its volume's stack, or its volume if that is in no stack.</param>
internal sealed record DivergedCopy(NodeId Node, string Name, string VolumeId, ProblemSubject Owner);

/// <summary>
/// The diverged copies of all volumes, with their sizes. A record has only the size of the present data, which may be empty. So each
/// manager asks a copy's node once, and keeps the response in memory. Thread-safe.
/// </summary>
internal sealed class DivergedCopyList
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    private readonly Lock guard = new();
    private readonly Dictionary<DivergedCopy, long?> sizes = [];
    private BTreeMap<string, OwnedVolume> seen = BTreeMap<string, OwnedVolume>.Empty;

    /// <summary>The copies of this state. A size is null until the node has given it.</summary>
    internal List<(DivergedCopy Copy, long? Bytes)> Read(ClusterState state)
    {
        lock (guard)
        {
            foreach (var change in state.Volumes.ChangesSince(seen))
            {
                var present = ListCopies(change.After);
                foreach (var gone in ListCopies(change.Before).Except(present))
                    sizes.Remove(gone);
                foreach (var copy in present)
                    sizes.TryAdd(copy, null);
            }

            seen = state.Volumes;
            return [.. sizes.Select(known => (known.Key, known.Value))];
        }
    }

    /// <summary>Measures each new copy, until cancelled.</summary>
    internal async Task RunAsync(Cluster cluster, MeasureVolume measure, TimeProvider time, CancellationToken stop)
    {
        while (true)
        {
            var state = cluster.Current;
            if (await MeasureAsync(state, measure, stop))
                await cluster.NewerThanAsync(state, StateParts.Images, stop); // the smallest part with the owned volumes
            else
                await Task.Delay(RetryInterval, time, stop);
        }
    }

    /// <summary>Asks for the sizes that are missing. Returns whether all are known now.</summary>
    internal async Task<bool> MeasureAsync(ClusterState state, MeasureVolume measure, CancellationToken stop)
    {
        var isComplete = true;
        foreach (var (copy, _) in Read(state).Where(listed => listed.Bytes is null))
        {
            var bytes = state.Nodes.TryGetValue(copy.Node, out var node) ? await measure(state, node, copy.Name, stop) : null;
            isComplete &= bytes is not null;
            lock (guard)
            {
                if (sizes.ContainsKey(copy))
                    sizes[copy] = bytes;
            }
        }

        return isComplete;
    }

    private static List<DivergedCopy> ListCopies(OwnedVolume? volume) => volume is { FormerCopies.Count: > 0 }
        ? [.. volume.DivergedCopies().Select(copy => new DivergedCopy(copy.Node, copy.KeptAs!, volume.Id, FindOwner(volume)))]
        : [];

    private static ProblemSubject FindOwner(OwnedVolume volume) => volume.StackName() is { } stack
        ? new(ProblemSubject.StackKind, stack, stack, stack)
        : new(ProblemSubject.Volume, volume.Name, volume.Name);
}
