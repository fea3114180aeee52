using System.Globalization;

namespace Orchestrator.Worker.Agent;

/// <summary>Measures the skew of this node's clock against the leader's, which the reply to a heartbeat carries.</summary>
internal static class ClockSkewPlan
{
    private static readonly TimeSpan RaiseAbove = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ClearBelow = TimeSpan.FromSeconds(1);

    /// <summary>The skew to report: the time by which this node's clock is ahead; zero: it is right.</summary>
    /// <param name="reported">The result of the previous call.</param>
    /// <remarks>
    /// The leader read its clock between <paramref name="sent"/> and <paramref name="received"/>. Only the distance from that interval
    /// counts, so a slow reply never looks like a wrong clock. A slow reply proves no right clock either.
    /// </remarks>
    internal static TimeSpan Next(TimeSpan reported, DateTimeOffset sent, DateTimeOffset leader, DateTimeOffset received)
    {
        var (min, greatest) = (sent - leader, received - leader);
        if (min > -ClearBelow && greatest < ClearBelow)
            return TimeSpan.Zero;
        var certain = min > TimeSpan.Zero ? min : greatest < TimeSpan.Zero ? greatest : TimeSpan.Zero;
        var stillFits = reported > min - ClearBelow && reported < greatest + ClearBelow;
        return certain.Duration() > RaiseAbove && !stillFits ? certain : reported;
    }

    /// <summary>The condition's message; null for a clock that is right.</summary>
    internal static string? Describe(TimeSpan skew) => skew == TimeSpan.Zero
        ? null
        : string.Create(
            CultureInfo.InvariantCulture,
            $"the clock is {skew.Duration().TotalSeconds:0} s {(skew > TimeSpan.Zero ? "ahead of" : "behind")} the leader's: synchronize the clocks of both hosts, for example with chrony or systemd-timesyncd");
}
