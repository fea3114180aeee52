using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.ProjectFiles;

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

    /// <summary>The file stays, and a warning names it: its whole folder is absent, and this repository does not know it.</summary>
    Unconfirmed,
    OfTrackedFile,
    OfUntrackedFile,
}

/// <summary>Decides what it means that the checkout lacks a file which the cluster has. The first rule that applies decides.</summary>
/// <remarks>The questions about former names read the whole history, so they come last.</remarks>
internal sealed class DeletionRules(SourceState source, GitStatus git, Predicate<string> isSynced)
{
    private HashSet<string> OfAncestors => field ??= git.ListFormer();

    private HashSet<string> OfAnyCommit => field ??= git.ListFormer("--all", "--reflog");

    internal Deletion Decide(FileEntry missing)
    {
        var wasSentOnce = missing.Origin == FileOrigin.Ignored && !isSynced(missing.Name);
        if (wasSentOnce || source == SourceState.AbsentFile)
            return Deletion.None;
        if (source == SourceState.AbsentFolder)
            return DecideInAbsentFolder(missing);
        var isOfProject = missing.Tracking == FileTracking.Tracked || isSynced(missing.Name);
        if (isOfProject || OfAncestors.Contains(missing.Name))
            return Deletion.OfTrackedFile;

        // No other checkout has what the first deploy has brought untracked, so its absence says nothing.
        var cameWithFirstDeploy = git.IsCheckout && missing.Tracking == FileTracking.Unknown;
        return cameWithFirstDeploy ? Deletion.Withheld : Deletion.OfUntrackedFile;
    }

    /// <summary>Another repository lacks the folder too, so only a commit proves a deletion.</summary>
    private Deletion DecideInAbsentFolder(FileEntry missing)
    {
        var isOnlyMissingLocally = git.IsCheckout && git.IsTracked(missing.Name);
        if (isOnlyMissingLocally)
            return Deletion.None;
        if (OfAncestors.Contains(missing.Name))
            return Deletion.OfTrackedFile;
        var wasSentFromGit = missing.Tracking == FileTracking.Tracked && !isSynced(missing.Name);
        if (!wasSentFromGit || !git.IsOfCommit)
            return Deletion.None;
        return OfAnyCommit.Contains(missing.Name) ? Deletion.OfTrackedFile : Deletion.Unconfirmed;
    }
}
