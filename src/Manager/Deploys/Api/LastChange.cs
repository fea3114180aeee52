using Orchestrator.Manager.Deploys.State.Versions;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>A stack's newest version apart from scalings and restarts. A rollback may undo it although it is no new release.</summary>
/// <param name="Previous">The number of the version before it, which has not failed.</param>
internal sealed record LastChange(StackRevision Revision, int Previous)
{
    internal int Number => Revision.Stamp.Number;

    /// <summary>Null after a rollback, and after a failed deploy that has made no version.</summary>
    /// <param name="history">With its verdicts, and with the values that its versions had.</param>
    internal static LastChange? Find(ClusterState state, StackHistory history)
    {
        var since = history.Revisions.Reverse().SkipWhile(IsScalingOrRestart).ToList();
        if (since is not [{ Stamp.Cause: RevisionCause.Update } last, { Stamp.Verdict: not VersionVerdict.Failed } previous, ..])
            return null;
        return RollbackTarget.FollowsFailure(state, history.Name) ? null : new(last, previous.Stamp.Number);

        bool IsScalingOrRestart(StackRevision revision) =>
            revision.Stamp.Cause == RevisionCause.Update && ReleaseContent.KindOf(history, revision) != VersionKind.Release;
    }

    /// <param name="refilled">The history with today's values of the stored variables in all versions.</param>
    internal bool HasOnlyValues(StackHistory refilled) =>
        ReleaseContent.IsSame([.. refilled.ItemsAt(Previous).Values], [.. refilled.ItemsAt(Number).Values]);

    /// <summary>The change has left backups, standby copies and secrets alone. Their removal would repair no outage.</summary>
    internal bool HasOnlyRoutesOrMigrations(StackHistory history) => ReleaseContent.IsSame(
        ReleaseContent.ListItems(history, Previous).ConvertAll(WithoutRoutes),
        ReleaseContent.ListItems(history, Number).ConvertAll(WithoutRoutes));

    private static StackItem WithoutRoutes(StackItem item) => item.Service is { Spec: { Orch: { } own } spec } revision
        ? item with { Service = revision with { Spec = spec with { Orch = own with { Routes = [] } } } }
        : item;
}
