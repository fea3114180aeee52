using System.Globalization;

namespace Orchestrator.Shared.Model.Compatibility;

/// <summary>
/// The labels of the swarm's spec by which a rolling upgrade excludes other upgrades, and remembers the heartbeat period that it has
/// lengthened. Every release stores labels, and one update changes them with the period.
/// </summary>
public static class UpgradeLabels
{
    /// <summary>The lease: its value changes with each renewal.</summary>
    public const string Lease = "orch.upgrade";

    /// <summary>The period to put back, in microseconds. Absent if the cluster's own period is long enough.</summary>
    public const string FormerPeriod = "orch.upgrade.heartbeat";

    /// <summary>A daemon may then be away for two periods, whenever it stops, before its node counts as down.</summary>
    public static TimeSpan HeartbeatPeriod { get; } = TimeSpan.FromSeconds(20);

    /// <summary>Longer than the client waits for a node, whose installation goes on without the client.</summary>
    public static TimeSpan LeaseTime { get; } = TimeSpan.FromMinutes(5);

    public static string? FindLease(SwarmSpec spec) => spec.Labels.GetValueOrDefault(Lease);

    /// <summary>The spec during an upgrade. The former period that an interrupted upgrade has stored stays.</summary>
    public static SwarmSpec Hold(SwarmSpec spec, string lease)
    {
        var labels = new Dictionary<string, string>(spec.Labels, StringComparer.Ordinal) { [Lease] = lease };
        var period = spec.Dispatcher.HeartbeatPeriod;
        if (period >= HeartbeatPeriod)
            return spec with { Labels = labels };
        labels[FormerPeriod] = period.TotalMicroseconds.ToString("F0", CultureInfo.InvariantCulture);
        return spec with { Labels = labels, Dispatcher = spec.Dispatcher with { HeartbeatPeriod = HeartbeatPeriod } };
    }

    /// <summary>The spec after an upgrade. A period that an operator has set in the meantime stays.</summary>
    public static SwarmSpec Release(SwarmSpec spec)
    {
        var labels = new Dictionary<string, string>(spec.Labels, StringComparer.Ordinal);
        labels.Remove(Lease);
        var period = labels.Remove(FormerPeriod, out var stored) && spec.Dispatcher.HeartbeatPeriod == HeartbeatPeriod
            && int.TryParse(stored, NumberStyles.None, CultureInfo.InvariantCulture, out var microseconds)
                ? TimeSpan.FromMicroseconds(microseconds)
                : spec.Dispatcher.HeartbeatPeriod;
        return spec with { Labels = labels, Dispatcher = spec.Dispatcher with { HeartbeatPeriod = period } };
    }
}
