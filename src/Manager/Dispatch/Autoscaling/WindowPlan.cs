using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Dispatch.Autoscaling;

/// <summary>
/// Turns the windows of a schedule into demands. A window is open if its last opening is later than its last closing. That depends on the
/// clock alone, so nothing is stored, and a leader that begins inside a window decides like the one before it.
/// </summary>
internal static class WindowPlan
{
    internal static Demand Plan(AutoscaleContext context, AutoscaleWindow window)
    {
        // This manager may lack a time zone that the one which took the spec had.
        if (!CronSchedule.TryParse(window.From ?? "", window.Zone, out var from, out var error)
            || !CronSchedule.TryParse(window.To ?? "", window.Zone, out var to, out error))
            return new(0, context.Replicas, "") { IsExact = true, Problem = $"the schedule cannot be read: {error}" };
        var now = context.Now - context.State.ClockLead;
        var min = from.Previous(now) > (to.Previous(now) ?? DateTimeOffset.MinValue) ? window.Min ?? 0 : 0;
        return new(min, min, $"the schedule asks for at least {min} from \"{window.From}\" to \"{window.To}\"") { IsExact = true };
    }
}
