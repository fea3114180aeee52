using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Standbys;

namespace Orchestrator.Worker.Agent.Replication;

/// <summary>The volumes of one group that go to one node.</summary>
/// <param name="Group">The name of the group's first volume.</param>
internal sealed record CopyTarget(string Group, NodeId Node, IReadOnlyList<string> Volumes)
{
    public bool Equals(CopyTarget? other) =>
        other is not null && (Group, Node) == (other.Group, other.Node) && Volumes.SequenceEqual(other.Volumes, StringComparer.Ordinal);

    public override int GetHashCode() => HashCode.Combine(Group, Node);
}

/// <summary>The copies with an equal value become valid in one commit.</summary>
/// <param name="IsLast">It follows all commits without this mark.</param>
internal readonly record struct PlannedCommit(NodeId Node, bool IsLast);

/// <summary>Decides which standby copies of a stack share an instant, and the order in which they become valid.</summary>
internal static class StackCopyPlan
{
    /// <summary>An election or a busy disk must not end a copy.</summary>
    private static readonly TimeSpan MinWait = TimeSpan.FromSeconds(20);

    /// <summary>A longer freeze is not repeated at the shorter interval of another volume.</summary>
    private static readonly TimeSpan MaxExtraFreeze = TimeSpan.FromSeconds(1);

    /// <summary>The standbys of a stack with one group get their copies independently, because only one of them takes over.</summary>
    /// <param name="groups">The stack's groups on this node.</param>
    /// <param name="joins">Whether the volume's copies to the node are made with those of its stack.</param>
    internal static IReadOnlyList<CopyTarget> ListTargets(
        IEnumerable<IReadOnlyList<OwnedVolume>> groups, CopyTarget own, Func<string, NodeId, bool> joins)
    {
        List<CopyTarget> all =
        [
            .. from volumes in groups
               from node in volumes.SelectMany(volume => volume.Standbys).Distinct()
               let names = volumes.Where(volume => volume.Standbys.Contains(node)).Select(volume => volume.Name).ToList()
               where names.TrueForAll(name => joins(name, node))
               select new CopyTarget(volumes[0].Name, node, names),
        ];
        return all.Contains(own) && all.Exists(other => other.Group != own.Group) ? all : [own];
    }

    /// <summary>
    /// Two nodes cannot commit at once, and each group may fail over to another one. So no database gets the instant before all other
    /// volumes have it on all their standbys: a file without its row does no harm.
    /// </summary>
    internal static IReadOnlyList<PlannedCommit> OrderCommits(IReadOnlyList<(NodeId Node, bool HasDatabase)> copies)
    {
        var nodes = copies.Where(copy => copy.HasDatabase).Select(copy => copy.Node).Distinct().ToList();
        return [.. copies.Select(copy => new PlannedCommit(copy.Node, nodes is [var only] ? copy.Node == only : copy.HasDatabase))];
    }

    /// <summary>The time for which a copy waits for another group at one step. The bound on a copy's age allows for that.</summary>
    internal static TimeSpan MaxWait(IEnumerable<OwnedVolume> stack) =>
        stack.Where(volume => volume.Standbys.Count > 0).Select(volume => CopyIntervals.Choose(volume, TimeSpan.MaxValue))
            .DefaultIfEmpty().Min() is var interval && interval > MinWait ? interval : MinWait;

    /// <summary>Whether the volume's next copy is made without its stack, after one that has succeeded.</summary>
    internal static bool IsSeparate(
        OwnedVolume volume, IReadOnlyList<OwnedVolume> stack, bool wasSeparate, TimeSpan took, TimeSpan frozen) =>
        (wasSeparate && took >= MaxWait(stack))
        || (frozen > MaxExtraFreeze && stack.Any(other => other.Standbys.Count > 0 && other.Policy.Every < volume.Policy.Every));
}
