using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.ProjectFiles;

public enum FileAction
{
    Apply,

    /// <summary>The file stays as it is, because it may be data.</summary>
    Hold,

    /// <summary>The user has to choose between the application's file and the project's.</summary>
    Conflict,
}

/// <summary>Decides which changes of a folder's files reach its volume. In each method the first rule that applies decides.</summary>
/// <param name="isCode">Whether an untracked file is taken for code, even beside a write. It may read the file.</param>
public sealed class FileRules(FolderWrites writes, Predicate<FileChange> isCode)
{
    private readonly HashSet<string> conflicts = [.. writes.Conflicts];
    private readonly HashSet<string> beside = [.. writes.Beside];
    private readonly HashSet<string> below = [.. writes.Below];

    /// <summary>The project is a Git checkout, so the untracked files of its first deploy are known to be data.</summary>
    public bool IsCheckout { get; init; }

    /// <param name="changes">Each has Git's present word. Ignored files are not among them.</param>
    public ILookup<FileAction, FileChange> ForDeploy(IReadOnlyList<FileChange> changes)
    {
        // The files of a database fit only each other, so one conflict holds back all that may belong to it.
        var hasUntrackedConflict = changes.Where(change => !IsTracked(change)).Any(change => conflicts.Contains(change.Name));
        var code = hasUntrackedConflict ? [] : ListCode(changes);
        return changes.ToLookup(change =>
        {
            if (change is { Before.Origin: FileOrigin.Application, After: null })
                return FileAction.Hold;
            if (IsTracked(change))
                return conflicts.Contains(change.Name) ? FileAction.Conflict : FileAction.Apply;
            if (code.Contains(change.Name))
                return FileAction.Apply;
            if (hasUntrackedConflict || beside.Contains(change.Name))
                return FileAction.Hold;
            var changesFirstData = IsCheckout && change is { Before.Tracking: FileTracking.Unknown, IsOfDirectory: false };
            if (changesFirstData && writes.HasData)
                return FileAction.Hold;
            var deletesFirstFile = change is { Before.Tracking: FileTracking.Unknown, After: null };
            return deletesFirstFile && below.Contains(change.Name) ? FileAction.Hold : FileAction.Apply;
        });
    }

    /// <summary>
    /// Only tracked files follow the version, and the others are the snapshot's. One that a later deploy has sent may be code, so its user
    /// learns of it. The first deploy's may be a local run's database, which nobody should be told to copy.
    /// </summary>
    public FileAction ForRestore(FileChange change)
    {
        if (change.Has(FileTracking.Tracked))
            return ForRollback(change);
        return change.After is { Tracking: FileTracking.Untracked, Origin: FileOrigin.Project } ? FileAction.Conflict : FileAction.Hold;
    }

    /// <summary>For the way to a version that the stack has had: in a rollback, and after a failed step.</summary>
    public FileAction ForRollback(FileChange change)
    {
        if (change is { Before.Origin: FileOrigin.Application } and ({ After: null } or { Before.Tracking: FileTracking.Tracked }))
            return FileAction.Hold;
        var isConflict = conflicts.Contains(change.Name);
        if (change.Has(FileTracking.Tracked))
            return isConflict ? FileAction.Conflict : FileAction.Apply;
        var isNearWrite = isConflict || (beside.Contains(change.Name) && !IsDeployedCode(change));
        if (!isNearWrite)
            return FileAction.Apply;
        if (change.After is null)
            return FileAction.Hold;
        if (isConflict)
            return FileAction.Conflict;
        var mayReplaceData = change is { Before: not null, IsOfDirectory: false } && change.Has(FileTracking.Untracked);
        return mayReplaceData ? FileAction.Conflict : FileAction.Apply;
    }

    private static bool IsTracked(FileChange change) => change.Newest.Tracking == FileTracking.Tracked;

    /// <summary>The untracked code that is added or edited beside a write, and the directories above it.</summary>
    private HashSet<string> ListCode(IReadOnlyList<FileChange> changes) =>
    [
        .. from change in changes
           where change.After is not null && !IsTracked(change) && beside.Contains(change.Name) && isCode(change)
           from name in FileManifest.Ancestors(change.Name).Append(change.Name)
           select name,
    ];

    /// <summary>A deploy after the first has sent the file beside a write, so the way back is open too.</summary>
    private bool IsDeployedCode(FileChange change) => change.Has(FileTracking.Untracked) && isCode(change);
}
