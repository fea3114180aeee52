using System.Collections.Immutable;
using Orchestrator.Tests.Histories.Model;

namespace Orchestrator.Tests.Histories.Site;

/// <summary>The oracle for the site's folder: it must be what the same checkouts and acts leave in a <see cref="PlainFolder"/>.</summary>
/// <remarks>
/// It takes two facts from the container. The index names the release, which <see cref="FileModel"/> has judged. An application that no
/// longer has its descriptor was stopped, unless the history has killed it.
/// </remarks>
/// <param name="tolerated">After a difference that one of these explains, the history goes on from the folder as it was found.</param>
internal sealed class SiteModel(IReadOnlyList<KnownFault> tolerated)
{
    /// <summary>By the bytes of their index.</summary>
    private readonly Dictionary<string, ImmutableSortedDictionary<string, string>> releases = [];
    private readonly List<Project> deployed = [];

    /// <summary>There are several after an operation that may or may not have run a migration or killed the application.</summary>
    private List<Expectation> allowed = [new(new())];

    /// <summary>From a power cut until a deploy succeeds. The application can be back before the migration has run again.</summary>
    private bool mayRepeatMigration;

    /// <summary>The tolerated faults that the history has met.</summary>
    internal HashSet<KnownFault> Met { get; } = [];

    internal bool HasOpenFile => allowed.Exists(one => one.Folder.Listing.OpenFile is not null);

    internal void RecordAct(FileAct act) => Change(folder => folder.Run([act]));

    internal void RecordStop() => Change(folder => folder.StopApplication());

    internal void RecordCrash() => Change(folder => folder.KillApplication());

    /// <summary>A deploy that fails leaves all acts of its migration, or none.</summary>
    internal void RecordDeploy(Project project, ShellResult result)
    {
        if (!project.HasSite)
            return;
        var release = ListRelease(project);
        releases[release[SiteFiles.Index]] = release;
        allowed = ListAllowed();
        mayRepeatMigration &= result.ExitCode != 0;
        deployed.Add(project);
        var discarded = allowed.Select(one => project.Broken is null ? one : one with { DiscardedRelease = project.Release });
        var migrated = allowed.Select(one => one.Migrate(release, project.Migration));
        allowed = result.ExitCode == 0 ? [.. migrated] : [.. migrated, .. discarded];
    }

    /// <summary>The host may be the application's.</summary>
    internal void RecordPowerCut()
    {
        var cut = allowed.ConvertAll(one => one with { AtPowerCut = one.Folder });
        allowed = [.. cut.Select(one => one.Change(folder => folder.KillApplication())), .. cut];
        mayRepeatMigration = true;
    }

    internal Violation? Judge(Observation seen)
    {
        if (seen.Site is null || Choose(seen, seen.Site).Unexplained is not [var first, ..] differences)
            return null;
        return new(first.Symptom, $"in {Targets.Site}, {string.Join("; ", differences)}");
    }

    /// <summary>Ends a step whose observations broke no rule.</summary>
    internal void Accept(IEnumerable<Observation> observations)
    {
        if (observations.LastOrDefault(one => one.Site is not null) is not { Site: { } found } seen)
            return;
        var verdict = Choose(seen, found);
        Met.UnionWith(verdict.Faults);
        allowed = [new(verdict.Folder with { Listing = found })];
    }

    /// <summary>The expectation that is nearest to the observation. One that needs no known fault comes first.</summary>
    private Verdict Choose(Observation seen, FolderListing found) => ListAllowed()
        .Where(one => one.DiscardedRelease != seen.Release).Select(one => Compare(Complete(one, found), found))
        .OrderBy(verdict => verdict.Unexplained.Count).ThenBy(verdict => verdict.Faults.Count).First();

    private List<Expectation> ListAllowed()
    {
        var repeated = from one in allowed
                       from project in deployed
                       where project.Migration.Count > 0
                       where one.Folder.HasRelease(ListRelease(project))
                       select one.Migrate(one.Folder.Release, project.Migration);
        return mayRepeatMigration ? [.. allowed, .. repeated] : allowed;
    }

    private Expectation Complete(Expectation expectation, FolderListing found)
    {
        var release = releases[found.Entries[SiteFiles.Index].Content!];
        var current = expectation.Change(folder => folder.CheckOut(release));
        return found.OpenFile is null ? current.Change(folder => folder.StopApplication()) : current;
    }

    private Verdict Compare(Expectation expectation, FolderListing found)
    {
        var causes = expectation.Folder.Listing.Compare(found)
            .ToLookup(difference => tolerated.FirstOrDefault(fault => fault.Explains(difference, expectation)));
        return new(expectation.Folder, [.. causes[null]], [.. causes.Select(cause => cause.Key).OfType<KnownFault>()]);
    }

    private void Change(Func<PlainFolder, PlainFolder> change) => allowed = allowed.ConvertAll(one => one.Change(change));

    private static ImmutableSortedDictionary<string, string> ListRelease(Project project) => project.Files
        .Where(file => Targets.FromPath(file.Key) == Targets.Site)
        .ToImmutableSortedDictionary(file => file.Key[(Targets.Site.Length + 1)..], file => $"{file.Value}\n");

    private sealed record Verdict(PlainFolder Folder, List<Difference> Unexplained, List<KnownFault> Faults);
}
