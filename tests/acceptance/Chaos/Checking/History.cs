using System.Collections.Immutable;

namespace Orchestrator.Tests.Acceptance.Chaos.Checking;

/// <summary>The record of a run. Times are seconds since 1970: all hosts of a lab have one clock.</summary>
internal sealed record History
{
    /// <summary>Each begins when the one before has ended.</summary>
    internal ImmutableList<Step> Steps { get; init; } = [];

    internal ImmutableList<Request> Requests { get; init; } = [];
    internal ImmutableList<Deploy> Deploys { get; init; } = [];
    internal ImmutableList<StoreRun> StoreRuns { get; init; } = [];
    internal ImmutableList<double> JobRuns { get; init; } = [];
    internal ImmutableList<Backup> Backups { get; init; } = [];
    internal ImmutableList<ReportedLoss> ReportedLosses { get; init; } = [];
    internal ImmutableList<Usage> Usages { get; init; } = [];

    internal IEnumerable<Step> StepsDuring(Period period) => Steps.Where(step => step.Period.Overlaps(period));

    internal IEnumerable<Request> WritesAcknowledgedBy(double time, RequestKind kind = RequestKind.Write) =>
        Requests.Where(request => request.Kind == kind && request.Failure is null && request.Period.Until <= time);
}

internal readonly record struct Period(double From, double Until)
{
    internal static double Now => ToSeconds(TimeProvider.System.GetUtcNow());

    internal static double ToSeconds(DateTimeOffset time) => (time - DateTimeOffset.UnixEpoch).TotalSeconds;

    /// <summary>In UTC, like the daemons' logs.</summary>
    internal static string Format(double time) => $"{DateTimeOffset.UnixEpoch.AddSeconds(time):HH:mm:ss.f}";

    internal bool Overlaps(Period other) => From <= other.Until && other.From <= Until;

    public override string ToString() => $"{Format(From)} to {Format(Until)}";
}

/// <summary>The harm that an operation may do.</summary>
internal enum Impact
{
    /// <summary>No request fails, and no write is lost.</summary>
    None,

    /// <summary>No write is lost, and the replicated site serves at the other hosts.</summary>
    Reboot,

    /// <summary>Requests may fail. Writes that no standby has may be missing, if the cluster reports them and keeps them.</summary>
    Fault,
}

/// <summary>An operation, with the time until the cluster works again.</summary>
internal sealed record Step(string Name, string Host, Impact Impact, Period Period)
{
    internal string? Failure { get; init; }

    /// <summary>It destroys what only the host's disk has, so no copy can keep these writes.</summary>
    internal bool LosesDisk { get; init; }

    /// <summary>Read after the period. Empty if the step has failed.</summary>
    internal ImmutableList<VolumeRows> Volumes { get; init; } = [];

    public override string ToString() => $"{Name}:{Host}";
}

/// <summary>The rows of a volume on the hosts' disks.</summary>
/// <param name="Live">In the volume that the store uses.</param>
/// <param name="Copied">In all standby copies.</param>
/// <param name="Kept">Only in former copies, from which an operator can take them.</param>
internal sealed record VolumeRows(string Name, ImmutableArray<int> Live, ImmutableArray<int> Copied, ImmutableArray<int> Kept)
{
    /// <summary>The requests that add its rows.</summary>
    internal RequestKind Kind { get; init; } = RequestKind.Write;
}

internal enum RequestKind
{
    /// <summary>For the page of the replicated site.</summary>
    Page,

    /// <summary>For the same page, which one task fetches from another.</summary>
    Peer,

    /// <summary>To the service that scales to zero.</summary>
    Wake,

    /// <summary>Adds the request's id to the store, as a row.</summary>
    Write,

    /// <summary>Adds the request's id to the shared folder, from a replica on any host.</summary>
    Upload,
}

internal sealed record Request(int Id, RequestKind Kind, string Host, Period Period)
{
    internal string? Response { get; init; }
    internal string? Failure { get; init; }

    internal bool IsForSite => Kind is RequestKind.Page or RequestKind.Peer;

    public override string ToString() => $"{Kind} {Id} at {Host} from {Period}: {Failure ?? Response}";
}

/// <summary>The beginning of a deploy or rollback, and the page that the site should serve after it.</summary>
internal sealed record Deploy(double At, string Page);

/// <summary>A container of the store: the time in which it could write, and the numbers of rows that it found at its start.</summary>
internal sealed record StoreRun(string Name, Period Period, int LogRows, int DataRows, bool HasStopped);

/// <summary>The rows that restic reads from a backup.</summary>
internal sealed record Backup(double RequestedAt, ImmutableArray<int> Rows);

/// <summary>A span of missing writes, as the cluster reports it after a failover.</summary>
internal sealed record ReportedLoss(string Volume, Period Period);

/// <summary>A host's use of a resource, before the stack's deploy and after its removal.</summary>
internal sealed record Usage(string Host, string Resource, long Before, long After, long MaxGrowth);
