using System.Collections.Immutable;

namespace Orchestrator.Tests.Histories.Site;

/// <summary>A plain folder that the site may see, and the events since its last observation that a known fault can depend on.</summary>
internal sealed record Expectation(PlainFolder Folder)
{
    internal ImmutableList<MigrationRun> Migrations { get; init; } = [];

    /// <summary>The folder at the time of a power cut.</summary>
    internal PlainFolder? AtPowerCut { get; init; }

    /// <summary>The failed release whose migration is taken to have left nothing. The site cannot run that release.</summary>
    internal int? DiscardedRelease { get; init; }

    internal Expectation Change(Func<PlainFolder, PlainFolder> change) => this with { Folder = change(Folder) };

    /// <summary>Checks a release out, and runs its migration while the former release's application still runs.</summary>
    internal Expectation Migrate(ImmutableSortedDictionary<string, string> release, IReadOnlyList<FileAct> acts)
    {
        var start = Folder.CheckOut(release);
        return acts.Count == 0
            ? this with { Folder = start }
            : this with { Folder = start.Run(acts), Migrations = Migrations.Add(new(Folder, start, acts)) };
    }
}

/// <param name="Former">The folder before the deploy.</param>
/// <param name="Start">The folder in which the migration began, with the files of its release.</param>
internal sealed record MigrationRun(PlainFolder Former, PlainFolder Start, IReadOnlyList<FileAct> Acts);
