using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;
using static Orchestrator.Cli.Commands.Volumes.VolumeQueries;

namespace Orchestrator.Cli.Commands.Volumes;

/// <summary>
/// Names the volumes that a promotion or a restore may leave at another instant. Only their tasks make volumes a group, so the cluster
/// knows no group after the removal of a stack.
/// </summary>
internal static class UnusedSiblings
{
    internal static async Task WarnAsync(Invocation call, OwnedVolume changed, CancellationToken stop)
    {
        if (changed.IsUsed || StackOf(changed) is null)
            return;
        var all = await call.Client.GetAsync<IReadOnlyList<VolumeOverview>>("/orch/volumes", stop);
        await call.WarnAsync(Describe(changed, all.Select(overview => overview.Volume)));
    }

    internal static IEnumerable<string> Describe(OwnedVolume changed, IEnumerable<OwnedVolume> all) =>
        from other in all
        where other.Name != changed.Name && !other.IsUsed && StackOf(other) is { } stack && stack == StackOf(changed)
        where !IsAtSameInstant(changed, other)
        select $"WARNING: volume {other.Name} of the same stack keeps its data, because no task links it with {changed.Name} at the moment"
            + (FindCounterpart(changed, other) is { } copy
                ? $". To get its data from the same point in time, run: orch volume promote {other.Name} --from {copy}"
                : ". If they belong together, bring it to the same point in time too");

    /// <summary>Both go on from one node's copies of one epoch.</summary>
    private static bool IsAtSameInstant(OwnedVolume changed, OwnedVolume other) =>
        (changed.Reset?.Node ?? changed.Primary) == (other.Reset?.Node ?? other.Primary)
        && FindPromotedEpoch(changed) is { } epoch && epoch == FindPromotedEpoch(other);

    private static ulong? FindPromotedEpoch(OwnedVolume volume) =>
        VolumeCopyNames.ParseDivergedEpoch((volume.Reset?.Origin ?? volume.Origin).Copy);

    private static string? FindCounterpart(OwnedVolume changed, OwnedVolume other)
    {
        var name = (changed.Reset?.Origin ?? changed.Origin).Copy;
        var source = changed.FormerCopies.LastOrDefault(copy => name is not null && copy.KeptAs == name);
        return other.FormerCopies.Where(copy => copy is { KeptAs: not null, LastTaskStart: not null })
            .Where(copy => copy.Node == source?.Node && copy.LastTaskStart == source.LastTaskStart).ToList() is [var only]
            ? only.KeptAs
            : null;
    }
}
