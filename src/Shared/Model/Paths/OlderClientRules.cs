namespace Orchestrator.Shared.Model.Paths;

/// <summary>
/// Protects the data of the first deploy from a client of release 0.13.0, which has no <see cref="FileRules"/> and does not say what Git
/// tracks. That client sends nothing of a folder with a conflict, and names the files. So the node reports such data as conflicts.
/// </summary>
public static class OlderClientRules
{
    /// <param name="first">The oldest version that the cluster has.</param>
    /// <param name="writes">For the changes that would replace or delete a file of <paramref name="present"/>.</param>
    public static IEnumerable<string> ListConflicts(FileManifest first, FileManifest present, FolderWrites writes)
    {
        var later = present.ChangesSince(first);
        var untouched = present.Entries.Where(entry => entry is { Kind: not FileEntryKind.Directory, Tracking: FileTracking.Unknown })
            .Select(entry => entry.Name).Except(later.Select(change => change.Name), StringComparer.Ordinal);

        // Such a client has no key for code that lies beside writes. Without Git's word, a directory that deploys edit counts as code.
        var hasGitStatus = present.Entries.Any(entry => entry.Tracking == FileTracking.Tracked);
        var edits = hasGitStatus ? [] : later.FindAll(change => change is { Before: not null, After: not null, IsOfDirectory: false });
        var ofCode = edits.Select(change => FileManifest.ParentOf(change.Name)).ToHashSet(StringComparer.Ordinal);
        var beside = writes.Beside.Where(name => !ofCode.Contains(FileManifest.ParentOf(name)));
        var below = ofCode.Count == 0 ? writes.Below : [];
        return beside.Concat(below).Except(writes.Equal, StringComparer.Ordinal).Intersect(untouched, StringComparer.Ordinal);
    }
}
