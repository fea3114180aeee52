using System.Globalization;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Worker.Volumes.Owned;

/// <summary>Names and labels the local volume that keeps a former copy.</summary>
internal static class KeptVolumePlan
{
    internal const string ReasonLabel = "orch.kept.reason";

    /// <summary>The time for which the source of a move is kept after the next epoch has become active.</summary>
    internal static readonly TimeSpan SourceRetention = TimeSpan.FromHours(24);

    private const int MaxStemLength = 200;

    /// <summary><c>NAME.moved-EPOCH</c> or <c>NAME.diverged-EPOCH</c>, with a further number if that is taken.</summary>
    internal static string Name(KeptCopy copy, Func<string, bool> isTaken)
    {
        var stem = copy.Volume[..Math.Min(copy.Volume.Length, MaxStemLength)];
        var first = string.Create(
            CultureInfo.InvariantCulture, $"{stem}.{(copy.Kind == FormerCopyKind.Source ? "moved" : "diverged")}-{copy.Epoch}");
        var name = first;
        for (var number = 2; isTaken(name); number++)
            name = string.Create(CultureInfo.InvariantCulture, $"{first}.{number}");
        return name;
    }

    /// <summary>The labels of the stack and the policy are dropped: the copy belongs to no service.</summary>
    internal static StoredVolume Mark(StoredVolume volume, KeptCopy copy) => volume with
    {
        Owner = null,
        Kept = copy,
        Labels = new Dictionary<string, string>(volume.Labels.Where(DataVolumes.HidesFromLists), StringComparer.Ordinal)
        {
            [VolumeCopyNames.KeptLabel] = copy.Volume,
            [ReasonLabel] = copy switch
            {
                { Kind: FormerCopyKind.Source } =>
                    $"the data has moved to another node; orch deletes this copy within {SourceRetention.TotalHours:0} hours",
                { IsEqual: true } => "the failover has lost none of its writes; orch deletes it with the other old copies of its group",
                _ => "it may have writes that no other copy has; orch never deletes it",
            },
        },
    };
}
