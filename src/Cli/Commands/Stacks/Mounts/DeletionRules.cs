using Orchestrator.Shared.Model.Paths;

namespace Orchestrator.Cli.Commands.Stacks.Mounts;

/// <summary>Whether the checkout has a mounted path. A writable folder that it has emptied counts as absent.</summary>
internal enum SourceState
{
    Present,
    AbsentFolder,
    AbsentFile,
}

internal enum Deletion
{
    None,

    /// <summary>The file stays, and a warning names it.</summary>
    Withheld,
    OfTrackedFile,
    OfUntrackedFile,
}

/// <summary>Decides what it means that the checkout lacks a file which the cluster has. The first rule that applies decides.</summary>
/// <param name="wasCommitted">Whether any commit has had the name. It reads the whole history, so it is asked last.</param>
internal sealed class DeletionRules(SourceState source, GitStatus git, Predicate<string> isSynced, Predicate<string> wasCommitted)
{
    internal Deletion Decide(FileEntry missing)
    {
        var wasSentOnce = missing.Origin == FileOrigin.Ignored && !isSynced(missing.Name);
        if (wasSentOnce || source == SourceState.AbsentFile)
            return Deletion.None;
        if (source == SourceState.AbsentFolder)
            return IsDeletedByCommit(missing.Name) ? Deletion.OfTrackedFile : Deletion.None;
        var isOfProject = missing.Tracking == FileTracking.Tracked || isSynced(missing.Name);
        if (isOfProject || wasCommitted(missing.Name))
            return Deletion.OfTrackedFile;

        // No other checkout has what the first deploy has brought untracked, so its absence says nothing.
        var cameWithFirstDeploy = git.IsCheckout && missing.Tracking == FileTracking.Unknown;
        return cameWithFirstDeploy ? Deletion.Withheld : Deletion.OfUntrackedFile;
    }

    private bool IsDeletedByCommit(string name) => !git.IsTracked(name) && wasCommitted(name);
}
