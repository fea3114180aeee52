using System.Collections.Immutable;
using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Histories;

/// <summary>A way in which orch is known to leave the site's folder unlike a plain one.</summary>
/// <param name="History">It must meet the fault. So when the fault is mended, a test fails until its entry is removed.</param>
/// <param name="Explains">True only for the very value that the fault leaves, in the circumstances that cause it.</param>
internal sealed record KnownFault(string Claim, string History, Func<Difference, Expectation, bool> Explains);

/// <summary>The list of known faults. Any other difference from a plain folder fails its history.</summary>
internal static class KnownFaults
{
    internal static ImmutableArray<KnownFault> All { get; } =
    [
        new("A failover of an unwritten folder resets its owners and modes",
            "mount-site deploy app-chowns app-chmods power-cut", ResetsAttributeAtFailover),
    ];

    /// <summary>Faults that have been mended. The tests of the model show with them that it finds such faults.</summary>
    internal static ImmutableArray<KnownFault> Mended { get; } =
    [
        .. All,
        new("A file that a migration deletes or renames in an unwritten folder stays",
            "mount-site setup-service deploy add-installer migration-deletes deploy", KeepsRemovedFile),
        new("A migration's chown and chmod in an unwritten folder are lost",
            "mount-site deploy add-installer migration-chowns migration-chmods deploy", LosesMigrationsAttribute),
        new("A migration's write in an unwritten folder replaces the file that the application holds open",
            "mount-site deploy app-opens edit-site migration-appends deploy", ReplacesOpenFile),
        new("A migration's write in an unwritten folder resets the file's mode",
            "mount-site deploy app-chmods edit-site migration-appends deploy", ResetsModeOfReplacedFile),
    ];

    private static bool KeepsRemovedFile(Difference difference, Expectation expected)
    {
        if (difference is not { Aspect: Aspect.Name, Expected: null })
            return false;

        // The application may hold the file open, and have written to it at its stop.
        return ListTrials(expected, difference.Name, ActKind.Delete, ActKind.Rename)
            .SelectMany(run => new[] { run.Start, run.Start.StopApplication() })
            .Any(folder => Find(folder, difference.Name)?.Content == difference.Found);
    }

    private static bool LosesMigrationsAttribute(Difference difference, Expectation expected)
    {
        var kind = difference.Aspect == Aspect.Owner ? ActKind.ChangeOwner : ActKind.ChangeMode;
        return ListTrials(expected, difference.Name, kind).Any(run => HasFoundAttribute(Find(run.Start, difference.Name), difference));
    }

    /// <summary>The descriptor is left with the former file. So the line that is written at the stop is missing, and no other.</summary>
    private static bool ReplacesOpenFile(Difference difference, Expectation expected)
    {
        var replacesIt = ListRowTrials(expected).Any(run => run.Start.Listing.OpenFile == SiteFiles.Rows);
        return replacesIt && difference.Aspect switch
        {
            Aspect.Descriptor => difference.Found is FolderListing.Unlinked or SiteFiles.Rows,
            Aspect.Bytes => difference.Expected == $"{difference.Found}{expected.Folder.LastLine}\n",
            _ => false,
        };
    }

    private static bool ResetsModeOfReplacedFile(Difference difference, Expectation expected)
    {
        var isOfRows = difference.Aspect == Aspect.Mode && difference.Name.StartsWith(SiteFiles.Rows, StringComparison.Ordinal);
        return isOfRows && ListRowTrials(expected).Any(run => HasFoundAttribute(FindFresh(run.Start, SiteFiles.Rows), difference));
    }

    private static bool ResetsAttributeAtFailover(Difference difference, Expectation expected) =>
        expected.AtPowerCut is { IsUnwritten: true } folder && HasFoundAttribute(FindFresh(folder, difference.Name), difference);

    /// <summary>The migrations with such an act that orch runs on a copy: those of a new release in an unwritten folder.</summary>
    private static IEnumerable<MigrationRun> ListTrials(Expectation expected, string name, params ActKind[] kinds) =>
        from run in expected.Migrations
        where run.Former is { IsUnwritten: true, Release.IsEmpty: false }
        where !run.Former.HasRelease(run.Start.Release)
        where run.Acts.Any(act => kinds.Contains(act.Kind) && act.Covers(name))
        select run;

    private static IEnumerable<MigrationRun> ListRowTrials(Expectation expected) =>
        ListTrials(expected, SiteFiles.Rows, ActKind.Append, ActKind.Rename);

    private static bool HasFoundAttribute(FolderEntry? entry, Difference difference) => difference.Aspect switch
    {
        Aspect.Owner => entry?.Owner == difference.Found,
        Aspect.Mode => entry?.Mode == difference.Found,
        _ => false,
    };

    private static FolderEntry? Find(PlainFolder folder, string name) => folder.Listing.Entries.GetValueOrDefault(name);

    /// <summary>The entry in a new checkout of the folder's release.</summary>
    private static FolderEntry? FindFresh(PlainFolder folder, string name) => Find(new PlainFolder().CheckOut(folder.Release), name);
}
