using Orchestrator.Manager.State;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Api;

/// <summary>The versions of services as marks for the history of their usage.</summary>
public static class VersionMarks
{
    /// <summary>The versions that the state still has.</summary>
    public static IEnumerable<HistoryMark> List(ClusterState state, ServiceId service) =>
        (state.ServiceHistories.GetValueOrDefault(service)?.Revisions ?? []).Select(revision => Describe(service, revision));

    public static IEnumerable<HistoryMark> ListNew(ClusterState before, ClusterState after) =>
        from change in after.ServiceHistories.ChangesSince(before.ServiceHistories)
        from revision in change.After?.Revisions ?? []
        where !(revision.Stamp.Number <= change.Before?.Newest.Stamp.Number)
        select Describe(change.Key, revision);

    private static HistoryMark Describe(ServiceId service, ServiceRevision revision)
    {
        var stamp = revision.Stamp;
        var verb = stamp.Cause switch
        {
            RevisionCause.Create => "created",
            RevisionCause.Rollback => "rolled back",
            RevisionCause.AutomaticRollback => "rolled back automatically",
            _ => "updated",
        };
        var commit = stamp.Commit?.Id is { Length: >= 8 } id ? $", commit {id[..8]}" : "";
        return new(
            FormattableString.Invariant($"version/{service}/{stamp.Number}"), service.Value, stamp.At,
            FormattableString.Invariant($"service {revision.Spec.Name} was {verb} (version {stamp.Number}{commit})"));
    }
}
