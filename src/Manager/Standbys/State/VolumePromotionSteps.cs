using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Replay;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Standbys.State;

/// <summary>Applies <c>volume promote</c>. The other volumes of the group go on from their copies of the same instant.</summary>
internal static class VolumePromotionSteps
{
    internal static void Promote(Draft draft, PromoteVolume command)
    {
        var volume = draft.State.Volumes.GetValueOrDefault(command.Name);
        if (volume is null && command.Node is null)
        {
            draft.Refuse(RefusalKind.NotFound, VolumeReasons.NotOwned(command.Name));
            return;
        }

        var group = volume is null ? null : new VolumeGroup(draft.State, volume);
        var sources = volume is null ? [new(command.Node!.Value, command.Copy ?? command.Name)] : FindSources(draft.State, volume, command);
        var problem = sources switch
        {
            [] when command.Copy is { } copy => $"the cluster knows no copy {copy} of it: name the node too, as in --from NODE:{copy}",
            [] => "no node that is ready has a standby copy: name another copy with --from",
            [var only] => VolumeRequestSteps.CheckNode(draft, group?.Writers, only.Node) ?? Check(draft, volume, only),
            _ => "name one of these copies with --from: "
                + string.Join(", ", sources.Select(source => $"{VolumeReasons.Hostname(draft.State, source.Node)}:{source.Copy}")),
        };
        if (problem is not null)
        {
            draft.Refuse(RefusalKind.Conflict, $"volume {command.Name} cannot be promoted: {problem}");
            return;
        }

        var (name, chosen) = (command.Name, sources[0]);
        if (volume is null)
            VolumeSteps.Put(draft, new() { Name = name, Id = command.Id, Epoch = 1, Primary = chosen.Node, Origin = chosen.Origin });
        foreach (var member in group?.Volumes ?? [])
        {
            if ((member.Name == name ? chosen : FindCounterpart(draft, volume!, chosen, member)) is not { } source)
                continue;
            var edited = VolumeEdits.EndMove(draft.State, source.Copy is null ? member : VolumeEdits.KeepSources(member));
            VolumeSteps.Put(draft, edited with { Reset = new() { Origin = source.Origin, Node = source.Node } });
        }

        draft.RecordChange(new VolumeAction("promote", command.Name));
    }

    internal static bool MeansStandby(ClusterState state, OwnedVolume volume, NodeId node) =>
        HasCopy(volume, node) && !volume.TakesWrites(state);

    /// <summary>A node stands for its standby copy if the primary is lost, else for its kept copies, else for its plain volume.</summary>
    private static List<Source> FindSources(ClusterState state, OwnedVolume volume, PromoteVolume command)
    {
        var kept = volume.FormerCopies.Where(copy => copy.KeptAs is not null).Select(copy => new Source(copy.Node, copy.KeptAs)).ToList();
        if (command.Node is not { } node)
        {
            return command.Copy is not null ? kept.FindAll(source => source.Copy == command.Copy)
                : IsStuck(volume) ? [new(volume.Primary, null)]
                : [.. FailoverRules.Candidates(state, volume).Take(1).Select(standby => new Source(standby.Id, null))];
        }

        return command.Copy is not null || MeansStandby(state, volume, node) ? [new(node, command.Copy)]
            : kept.FindAll(source => source.Node == node) is [_, ..] own ? own
            : [new(node, HasCopy(volume, node) ? null : volume.Name)];
    }

    private static bool HasCopy(OwnedVolume volume, NodeId node) =>
        volume.Standbys.Contains(node) || (node == volume.Primary && IsStuck(volume));

    /// <summary>The standby has refused to take over by itself, and still has its received copy.</summary>
    private static bool IsStuck(OwnedVolume volume) => volume is { IsActive: false, HasLostData: false, Status.Error: not null }
        && volume.Origin is { Kind: VolumeOriginKind.Failover, IsRequested: false };

    private static string? Check(Draft draft, OwnedVolume? volume, Source source)
    {
        var node = VolumeReasons.Hostname(draft.State, source.Node);
        if (source.Copy is not null && !ApplyChanges.BoundedFailover.IsKnownTo(draft.Nodes[source.Node]))
            return $"node {node} runs a release before 0.12.0: upgrade it first";
        if (volume is null || !volume.TakesWrites(draft.State))
            return null;
        return source.Copy is null
            ? $"its node is up, and has newer data. \"orch volume move {volume.Name} {node}\" loses no write; --from names a kept copy"
            : source == new Source(volume.Primary, volume.Name) ? $"its tasks use the data on node {node} already"
            : VolumeRequestSteps.CheckMounts(draft, volume);
    }

    /// <summary>Copies without the mark of their instant lie equally many epochs back, unless a volume has begun one alone.</summary>
    private static Source? FindCounterpart(Draft draft, OwnedVolume named, Source chosen, OwnedVolume other)
    {
        if (chosen.Copy is null)
            return other.Standbys.Contains(chosen.Node) || (other.Primary == chosen.Node && !other.IsActive) ? chosen : null;
        if (named.FormerCopies.LastOrDefault(copy => copy.Node == chosen.Node && copy.KeptAs == chosen.Copy) is not { } source)
            return null;
        var kept = other.FormerCopies.Where(copy => copy.Node == chosen.Node && copy.KeptAs is not null).ToList();
        var alike = kept.FindAll(copy => copy.LastTaskStart == source.LastTaskStart);
        var found = source.LastTaskStart is not null && alike is [var only] ? only : alike.FindLast(IsEquallyOld);

        // The leader marks a standby's copy only if it knows that to be newer. It may know this of one volume of the group alone.
        if (found is null && draft.Has(ApplyChanges.UnmarkedCounterparts))
            found = kept.FindLast(copy => (copy.LastTaskStart is null || source.LastTaskStart is null) && IsEquallyOld(copy));
        return found is null ? null : new(found.Node, found.KeptAs);

        bool IsEquallyOld(FormerCopy copy) => other.Epoch - copy.Epoch == named.Epoch - source.Epoch;
    }

    /// <param name="Copy">Null: the node's standby copy.</param>
    private sealed record Source(NodeId Node, string? Copy)
    {
        internal VolumeOrigin Origin => new() { Kind = VolumeOriginKind.Failover, IsRequested = true, Copy = Copy };
    }
}
