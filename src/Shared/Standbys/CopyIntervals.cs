using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Standbys;

/// <summary>The time between two standby copies. Without the setting <c>every</c>, it follows the time that they take.</summary>
public static class CopyIntervals
{
    public static readonly TimeSpan Default = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan MaxDefault = TimeSpan.FromMinutes(1);

    /// <summary>The time to which the interval grows at most. The bounds on a copy's age count in it.</summary>
    public static TimeSpan Max(OwnedVolume volume) => IsSet(volume) ? volume.Policy.Every : MaxDefault;

    /// <param name="wanted">The interval at which the work would take its fair share of the time.</param>
    public static TimeSpan Choose(OwnedVolume volume, TimeSpan wanted)
    {
        // Two copies may fail before the standby is too old.
        var max = IsSet(volume) ? 0 : Math.Min(MaxDefault.Ticks, (FailoverPolicy.MaxAge(volume) / 3 ?? MaxDefault).Ticks);
        return TimeSpan.FromTicks(Math.Max(volume.Policy.Every.Ticks, Math.Min(wanted.Ticks, max)));
    }

    private static bool IsSet(OwnedVolume volume) =>
        volume.Options?.Labels.ContainsKey(VolumeLabels.Every) == true || volume.Policy.Every != Default;
}
