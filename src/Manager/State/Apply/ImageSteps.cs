using System.Diagnostics;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the changes of the images' records.</summary>
internal static class ImageSteps
{
    internal static void Record(Draft draft, RecordImages command)
    {
        var built = new HashSet<string>(StringComparer.Ordinal);
        foreach (var seen in command.Observations)
        {
            if (Merge(draft.State, seen) is not { } changed)
                continue;
            if (changed.IsBuilt && draft.State.Images.GetValueOrDefault(changed.Name)?.IsBuilt != true)
                built.Add(changed.Name);
            draft.Put(StoredKinds.Images, changed);
        }

        if (built.Count > 0)
            OwnershipSteps.ClaimImages(draft, built);
        foreach (var name in command.Released.Where(name => draft.State.Images.ContainsKey(name)))
            draft.Remove(StoredKinds.Images, name);
    }

    /// <summary>The record after the observation; null if that changes nothing.</summary>
    internal static ReplicatedImage? Merge(ClusterState state, ImageObservation seen)
    {
        var old = state.Images.GetValueOrDefault(seen.Image) ?? new(seen.Image);
        var isManager = state.NodeIndex.Managers.ContainsKey(seen.Node);
        // Nothing could verify a worker's image of a mere tag, so it is not spread.
        var isOrigin = seen.Held is { IsLocal: true } && (isManager || seen.Image.Contains('@', StringComparison.Ordinal));
        var next = old with { IsLocal = old.IsLocal || isOrigin, IsPrivate = old.IsPrivate || seen.Held is { IsPrivate: true } };
        if (isOrigin && isManager)
            next = next with { ImageId = old.ImageId ?? seen.Held!.Id, IsBuilt = old.IsBuilt || seen.Held!.IsBuilt };
        var holds = seen.Held is { } held && !(held.IsPartial && next.IsLocal);
        if (holds != old.Holders.Contains(seen.Node))
            next = next with { Holders = holds ? [.. old.Holders, seen.Node] : [.. old.Holders.Where(node => node != seen.Node)] };
        var (reason, others) = (holds ? null : seen.Failure, old.Failures.Where(failure => failure.Node != seen.Node));
        if (reason != old.FailureOn(seen.Node))
            next = next with { Failures = reason is null ? [.. others] : [.. others, new(seen.Node, reason)] };
        if (next.Nodes.Count(node => node == seen.Node) > 1)
            throw new UnreachableException($"the record of image {seen.Image} names node {seen.Node} twice");
        return next == old ? null : next;
    }
}
