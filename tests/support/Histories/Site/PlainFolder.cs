using System.Collections.Immutable;

namespace Orchestrator.Tests.Histories.Site;

/// <summary>A folder that only a checkout and programs change, as a bind mount under Compose.</summary>
/// <remarks>Each change is made in a real directory, so the kernel decides its result, and no rule of orch does.</remarks>
internal sealed record PlainFolder
{
    internal FolderListing Listing { get; init; } = FolderListing.Empty;

    /// <summary>The project's files that were checked out last, with their bytes.</summary>
    internal ImmutableSortedDictionary<string, string> Release { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The line that the application writes to its open file when it is stopped.</summary>
    internal string LastLine { get; init; } = "";

    /// <summary>Its files have the names and the bytes of its release. Their owners and modes may differ.</summary>
    internal bool IsUnwritten => HasRelease(Listing.Entries
        .Where(entry => entry.Value.Content is not null).ToDictionary(entry => entry.Key, entry => entry.Value.Content!));

    /// <summary>Touches only the files in which the two releases differ. An edited file keeps its owner and its mode.</summary>
    internal PlainFolder CheckOut(ImmutableSortedDictionary<string, string> release)
    {
        if (HasRelease(release))
            return this;
        return (this with { Release = release }).Change((top, _) =>
        {
            foreach (var path in Release.Keys.Except(release.Keys).Select(name => $"{top}/{name}").Where(File.Exists))
                Delete(path);
            foreach (var (name, content) in release.Except(Release))
            {
                Directory.CreateDirectory(Path.GetDirectoryName($"{top}/{name}")!);
                File.WriteAllText($"{top}/{name}", content);
            }
        });
    }

    internal PlainFolder Run(IReadOnlyList<FileAct> acts)
    {
        var changed = Change((_, program) => acts.ToList().ForEach(program.Run));
        return changed with { LastLine = acts.LastOrDefault(act => act.Kind == ActKind.Open)?.Argument ?? LastLine };
    }

    internal PlainFolder StopApplication() => Listing.OpenFile is null ? this : Change((_, program) => program.Stop());

    internal PlainFolder KillApplication() => this with { Listing = Listing with { OpenFile = null } };

    internal bool HasRelease(IReadOnlyDictionary<string, string> files) => files.Count == Release.Count && !files.Except(Release).Any();

    private PlainFolder Change(Action<string, FolderProgram> change)
    {
        var top = Directory.CreateDirectory($"/dev/shm/orch-test-{Guid.NewGuid():N}").FullName;
        try
        {
            using var program = new FolderProgram(top);
            foreach (var (name, entry) in Listing.Entries)
                program.Create(name, entry);

            // An open file without a name is made under the name that stands for it, and then deleted.
            if (Listing.OpenFile is { } file)
                program.Run(new(ActKind.Open, file, LastLine));
            program.Run(new(ActKind.Delete, FolderListing.Unlinked));
            change(top, program);
            return this with { Listing = program.List() };
        }
        finally
        {
            Directory.Delete(top, recursive: true);
        }
    }

    /// <summary>Like Git, it leaves no empty directory. The top one always has the index.</summary>
    private static void Delete(string path)
    {
        File.Delete(path);
        var parent = Path.GetDirectoryName(path)!;
        if (!Directory.EnumerateFileSystemEntries(parent).Any())
            Directory.Delete(parent);
    }
}
