using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Standbys;

/// <summary>The time of an automatic failover, and the bound on the writes that it may lose.</summary>
public static class FailoverPolicy
{
    public const string Manual = "manual";

    /// <summary>
    /// The longest lease of a leader. It is the same in every cluster, so that a new leader knows it for the leases of all earlier ones.
    /// </summary>
    public static readonly TimeSpan MaxLease = LongWaits.FromSeconds(15);

    /// <summary>A disk that holds a write for this long has failed.</summary>
    public static readonly TimeSpan DiskTimeout = LongWaits.FromSeconds(30);

    /// <summary>The range of <c>after</c>. Below it, the lease would not outlast an election.</summary>
    internal static readonly TimeSpan MinAfter = TimeSpan.FromSeconds(10), MaxAfter = TimeSpan.FromHours(1);

    /// <summary>Covers the time of a copy and of its report, an election, and the difference between two clocks.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(30);

    extension(OwnedVolume volume)
    {
        /// <summary>The length of the leases that the primary gets now.</summary>
        public TimeSpan LeaseLength => volume.ShortLease?.Length ?? MaxLease;
    }

    /// <summary>The time from the primary's last heartbeat to the failover; null: until the node counts as lost.</summary>
    public static TimeSpan? After(OwnedVolume volume) =>
        GoDuration.Parse(volume.Options?.Labels.GetValueOrDefault(VolumeLabels.FailoverAfter) ?? "") is { } after
        && IsValidAfter(after) ? after : null;

    /// <summary>The age of the oldest copy that takes over by itself; null: none does. The default allows for two failed copies.</summary>
    public static TimeSpan? MaxAge(OwnedVolume volume)
    {
        var labels = volume.Options?.Labels ?? Empty.Map;
        return IsManual(volume.Options) ? null
            : GoDuration.Parse(labels.GetValueOrDefault(VolumeLabels.FailoverMaxAge, "")) ?? ((CopyIntervals.Max(volume) * 3) + Margin);
    }

    public static bool IsManual(VolumeOptions? options) => options?.Labels.GetValueOrDefault(VolumeLabels.Failover) == Manual;

    internal static bool IsValidAfter(TimeSpan? after) => after >= MinAfter && after <= MaxAfter;
}
