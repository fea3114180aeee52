using Orchestrator.Manager.State;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State.Versions;

/// <summary>Chooses the version to which a stack goes back. Every history here has its verdicts (<see cref="VersionVerdicts"/>).</summary>
internal static class RollbackTarget
{
    /// <summary>
    /// The version for a rollback that names none. If no earlier release has worked, one that was replaced before its verdict is the best
    /// that there is. Null if all have failed.
    /// </summary>
    internal static int? Find(ClusterState state, StackHistory history)
    {
        var worked = !HasWorked(history.Revisions[^1]) || FollowsFailure(state, history.Name)
            ? FindLastWorked(history)
            : FindEarlierRelease(history, history.NewestNumber);
        return worked ?? FindEarlierRelease(history, history.NewestNumber, revision => revision.Stamp.Verdict != VersionVerdict.Failed);
    }

    /// <summary>
    /// The last change is a deploy that has made no version, or was rolled back. A rollback then only completes the way back: a pipeline
    /// that rolls back after every failure must not lose the release that works.
    /// </summary>
    internal static bool FollowsFailure(ClusterState state, string stack) =>
        StoredDeploy.FindUnproven(state, stack)?.Status is { IsRollback: false, Step.State: not DeployState.Updating };

    internal static int? FindLastWorked(StackHistory history) =>
        ListAncestors(history, history.NewestNumber).FirstOrDefault(HasWorked)?.Stamp.Number;

    /// <summary>The way back from a failed deploy. If no release has worked, one whose deploy has succeeded is still better.</summary>
    internal static int? FindWayBack(StackHistory history) => FindLastWorked(history)
        ?? ListAncestors(history, history.NewestNumber).FirstOrDefault(revision => revision.Stamp.FailedBy is not null)?.Stamp.Number;

    /// <summary>The last version that has worked before the release that this version has.</summary>
    internal static int? FindEarlierRelease(StackHistory history, int number) => FindEarlierRelease(history, number, HasWorked);

    /// <summary>The versions that the next two rollbacks may need.</summary>
    internal static IReadOnlyCollection<int> ListKept(StackHistory history) =>
        FindLastWorked(history) is { } worked ? [worked, FindEarlierRelease(history, worked) ?? worked] : [];

    private static int? FindEarlierRelease(StackHistory history, int number, Func<StackRevision, bool> isEligible)
    {
        List<int> present = [number];
        foreach (var revision in ListAncestors(history, number))
        {
            var stamp = revision.Stamp;
            if (!present.Contains(stamp.Number) && !present.Exists(known => ReleaseContent.IsSame(history, stamp.Number, known)))
            {
                if (isEligible(revision))
                    return stamp.Number;
            }
            else if (stamp.RestoredNumber is { } restored && history.Has(restored))
            {
                present.Add(restored); // it may differ, by a service that the rollback has left alone
            }
        }

        return null;
    }

    /// <summary>A version that an older release has recorded has no verdict, and gets the benefit of the doubt.</summary>
    private static bool HasWorked(StackRevision revision) => revision.Stamp.Verdict is null or VersionVerdict.Worked;

    /// <summary>The versions from this one back. Those that a rollback has undone are left out, unless that rollback has failed.</summary>
    private static IEnumerable<StackRevision> ListAncestors(StackHistory history, int number)
    {
        foreach (var revision in history.Revisions.Reverse())
        {
            if (revision.Stamp.Number > number)
                continue;
            yield return revision;
            if (revision.Stamp is { RestoredNumber: { } restored, Verdict: not VersionVerdict.Failed })
                number = restored;
        }
    }
}
