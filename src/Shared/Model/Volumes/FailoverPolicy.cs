using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Shared.Model.Volumes;

/// <summary>The bound on the writes that an automatic failover may lose.</summary>
public static class FailoverPolicy
{
    public const string Manual = "manual";

    /// <summary>Covers the time of a copy and of its report, an election, and the difference between two clocks.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(30);

    /// <summary>The age of the oldest copy that takes over by itself; null: none does. The default allows for two failed copies.</summary>
    public static TimeSpan? MaxAge(OwnedVolume volume)
    {
        var labels = volume.Options?.Labels ?? Empty.Map;
        return labels.GetValueOrDefault(VolumeLabels.Failover) == Manual ? null
            : GoDuration.Parse(labels.GetValueOrDefault(VolumeLabels.FailoverMaxAge, "")) ?? ((CopyIntervals.Max(volume) * 3) + Margin);
    }
}
