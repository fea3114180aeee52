using Orchestrator.Manager.State;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.State.Versions;

/// <summary>
/// Finds the verdicts of a stack's versions. A deploy's version has the result of that deploy. Any other version, such as one of
/// <c>service update</c> or <c>docker stack deploy</c>, is judged by its services for as long as it is the newest.
/// A problem that shows later comes as a <see cref="JudgeRelease"/>.
/// </summary>
/// <remarks>Apply stores the results before their evidence goes, so a change here needs a capability.</remarks>
internal static class VersionVerdicts
{
    internal static StackHistory Read(ClusterState state, string stack) =>
        Judge(state, StackHistory.Read(state, stack), state.Deploys.GetValueOrDefault(stack));

    /// <param name="state">The state in which the history's last version is the present one.</param>
    /// <param name="deploy">It may be newer than the state.</param>
    internal static StackHistory Judge(ClusterState state, StackHistory history, StoredDeploy? deploy)
    {
        var deploys = (deploy?.Earlier.Prepend(deploy.Status) ?? []).ToLookup(status => status.Version);
        var judged = history.Revisions.Select(revision => With(revision, FromDeploys(revision.Stamp, [.. deploys[revision.Stamp.Number]])));
        history = history with { Revisions = [.. judged] };
        if (history.Revisions is not [.., { Stamp.Verdict: null or VersionVerdict.Unfinished } newest]
            || deploys.Contains(newest.Stamp.Number))
            return history;
        var verdict = FromLastStep(state, history) ?? FromServices(state, history);
        return history with { Revisions = [.. history.Revisions.SkipLast(1), With(newest, verdict)] };
    }

    private static StackRevision With(StackRevision revision, VersionVerdict? verdict) =>
        revision.Stamp.Verdict == verdict ? revision : revision with { Stamp = revision.Stamp with { Verdict = verdict } };

    /// <param name="deploys">Those that have made or repeated the version, newest first.</param>
    private static VersionVerdict? FromDeploys(RevisionStamp stamp, List<DeployStatus> deploys) => deploys switch
    {
        _ when stamp.FailedBy is not null => VersionVerdict.Failed,
        _ when stamp.Verdict == VersionVerdict.Worked || deploys.Exists(status => status.HasSucceeded) => VersionVerdict.Worked,
        [] => stamp.Verdict,
        [{ Failure.IsTakenOver: false }, ..] => VersionVerdict.Failed,
        _ => VersionVerdict.Unfinished,
    };

    /// <summary>An automatic rollback has the result of its step, and so has a scaling or a restart during a deploy.</summary>
    private static VersionVerdict? FromLastStep(ClusterState state, StackHistory history) =>
        state.Deploys.GetValueOrDefault(history.Name) switch
        {
            null or { Status: { Version: null, Step.IsEarly: true } } => null,
            var deploy when deploy.NewestVersion != history.NewestNumber => null,
            { Status.Step.Failure.IsTakenOver: false } => VersionVerdict.Failed,
            { Status.State: DeployState.Done or DeployState.RolledBack } => VersionVerdict.Worked,
            _ => VersionVerdict.Unfinished,
        };

    /// <summary>
    /// Only the services that differ from the last version that worked count. Without such a version, a single service that is down may
    /// have any cause.
    /// </summary>
    private static VersionVerdict FromServices(ClusterState state, StackHistory history)
    {
        var worked = RollbackTarget.FindLastWorked(history with { Revisions = [.. history.Revisions.SkipLast(1)] });
        var proven = worked is { } number ? history.ItemsAt(number) : [];
        var changed = (from item in ReleaseContent.ListItems(history, history.NewestNumber)
                       where item.Service is { Spec.Mode.IsJob: false }
                       where !(proven.TryGetValue(item.Key, out var old) && ReleaseContent.IsSame(old, item))
                       let service = state.ServiceIndex.Named(item.Name)
                       where service is not null
                       select KeyValuePair.Create(service, item.Service!.Spec)).ToList();
        var down = changed.Count(pair => state.Tasks.IndexFor(pair.Key.Id).Counts is { Serving: 0, Complete: 0, Failed: > 0 });
        var isDown = down >= (worked is null ? Math.Max(1, changed.Count) : 1);
        if (isDown || changed.Exists(pair => HasFailedUpdate(pair.Key, pair.Value)))
            return VersionVerdict.Failed;
        var isUnfinished = worked is not null && changed.Exists(pair => IsOnItsWay(state, pair.Key));
        return isUnfinished ? VersionVerdict.Unfinished : VersionVerdict.Worked;
    }

    private static bool HasFailedUpdate(Service service, ServiceSpec spec) => service.UpdateStatus switch
    {
        { IsPaused: true } => !service.UpdatesPaused,
        { State: UpdateState.RollbackStarted or UpdateState.RollbackCompleted } => !ReleaseContent.IsSame(service.Spec, spec),
        _ => false,
    };

    private static bool IsOnItsWay(ClusterState state, Service service) =>
        service.UpdateStatus is { IsCompleted: false } || state.Tasks.IndexFor(service.Id).Counts is { Serving: 0, Starting: > 0 };
}
