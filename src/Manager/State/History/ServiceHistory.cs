using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Manager.State.History;

/// <summary>The number and the origin of a version of a service or a stack. <see cref="HistoryEntry"/> describes the members.</summary>
internal sealed record RevisionStamp(int Number, DateTimeOffset At, RevisionCause Cause)
{
    public string? By { get; init; }
    public int? RestoredNumber { get; init; }
    public GitCommit? Commit { get; init; }

    /// <summary>As of the stack's last change. Read it through <c>VersionVerdicts</c>.</summary>
    public VersionVerdict? Verdict { get; init; }

    /// <summary>The code of the problem by which a stack's version has failed after its deploy had succeeded.</summary>
    public string? FailedBy { get; init; }
}

/// <summary>One version of a service: everything that a rollback to it needs.</summary>
/// <param name="Bytes">The size of the spec's JSON.</param>
internal sealed record ServiceRevision(RevisionStamp Stamp, ServiceSpec Spec, int Bytes)
{
    /// <summary>The login for the registry of the spec's image.</summary>
    public RegistryAuth? Login { get; init; }

    internal static ServiceRevision Create(ClusterState state, Service service, RevisionStamp stamp) =>
        new(stamp, service.Spec, StateJson.ServiceSpec.Write(service.Spec).Length)
        {
            Login = state.LoginOf(service),
        };
}

/// <summary>
/// The newest versions of a service. Apply derives them from the service's changes, so they add nothing to a log entry. They are stored
/// apart from the service, because they hold logins.
/// </summary>
/// <param name="SpecVersion">The service's spec version that the last revision stands for.</param>
/// <param name="Revisions">Oldest first; never empty.</param>
internal sealed record ServiceHistory(ServiceId ServiceId, ulong SpecVersion, IReadOnlyList<ServiceRevision> Revisions)
{
    internal const int MaxRevisions = 10;

    /// <summary>Beyond this size of their specs the oldest versions are dropped, down to the two that the service holds anyway.</summary>
    internal const int MaxBytes = 4 << 20;

    public IReadOnlyList<ServiceRevision> Revisions { get; init => field = value ?? []; } = Revisions ?? [];

    /// <summary>The spec before the oldest revision. It only serves to show what that revision changed.</summary>
    public ServiceSpec? Base { get; init; }

    internal ServiceRevision Newest => Revisions[^1];

    /// <summary>
    /// Returns the service's history up to its present spec. A spec that was stored while a manager ran an older release has no revision,
    /// and gets one without an author.
    /// </summary>
    internal static ServiceHistory Read(ClusterState state, Service service)
    {
        var stored = state.ServiceHistories.GetValueOrDefault(service.Id);
        if (stored?.SpecVersion == service.SpecVersion.Index)
            return stored;
        var cause = stored is null && service.PreviousSpec is null ? RevisionCause.Create : RevisionCause.Update;
        var revision = ServiceRevision.Create(state, service, new((stored?.Newest.Stamp.Number ?? 0) + 1, service.UpdatedAt, cause));
        return stored?.Append(service.SpecVersion.Index, revision)
            ?? new(service.Id, service.SpecVersion.Index, [revision]) { Base = service.PreviousSpec };
    }

    internal ServiceRevision? Find(int number) => Revisions.FirstOrDefault(r => r.Stamp.Number == number);

    internal ServiceHistory Append(ulong specVersion, ServiceRevision revision)
    {
        var (kept, oldest) = (Revisions.Append(revision).ToList(), Base);
        while (kept.Count > MaxRevisions || (kept.Count > 2 && kept.Sum(r => (long)r.Bytes) > MaxBytes))
        {
            oldest = kept[0].Spec;
            kept.RemoveAt(0);
        }

        return new(ServiceId, specVersion, kept) { Base = oldest };
    }
}
