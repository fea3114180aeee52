using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>Few files know that a placement group is a volume. Others ask <c>PlacementGroup</c> or <c>DataVolumes</c>.</summary>
public sealed partial class PlacementGroupTests
{
    private const int MaxOwners = 12;

    private static readonly string[] Owners =
    [
        "Dashboard/Web/lib/storage.js",
        "Manager/Deploys/Api/MountListPlan.cs",
        "Manager/Volumes/State/OnlyCopies.cs",
        "Manager/Volumes/State/UnwrittenVolumeRules.cs",
        "Manager/Volumes/State/VolumeProblems.cs",
        "Manager/Volumes/State/VolumeReasons.cs",
        "Shared/Model/Paths/PathMounts.cs",
        "Shared/Model/Paths/PlacementGroup.cs",
        "Shared/Model/Volumes/DataVolumes.cs",
        "Shared/Model/Volumes/VolumeCopies.cs",
        "Worker/Agent/Volumes/FilesJob.cs",
        "Worker/Agent/Volumes/VolumeStepPlan.cs",
    ];

    [Fact]
    public void Only_the_listed_files_know_how_a_group_is_stored()
    {
        var scripts = Directory.EnumerateFiles(Checkout.At("src/Dashboard/Web"), "*.js", SearchOption.AllDirectories);
        var found = Checkout.Sources().Concat(scripts).Where(file => Representation().IsMatch(File.ReadAllText(file)))
            .Select(file => Path.GetRelativePath(Checkout.At("src"), file)).Order(StringComparer.Ordinal);
        Assert.Equal(string.Join('\n', Owners), string.Join('\n', found));
        Assert.InRange(Owners.Length, 1, MaxOwners);
    }

    /// <summary>The label, its values, and the questions whether a volume is a group.</summary>
    [GeneratedRegex(
        @"(?<!x-)orch\.placement|PlacementLabel|GroupPlacement|PathPlacement|[Ii]sPlacementGroup|IsMovableGroup|[Pp]lacement volume")]
    private static partial Regex Representation();
}
