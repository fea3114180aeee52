using Orchestrator.Manager.Problems;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;

namespace Orchestrator.Manager.Deploys;

/// <summary>The leader's loop that judges releases after their deploys have succeeded.</summary>
internal sealed class ReleaseLoop(LeaderContext leader, ProblemFinder finder, RequestErrors errors)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>The alerts' loop makes a report more often, so an idle cluster gets no further one.</summary>
    private static readonly TimeSpan MaxReportAge = TimeSpan.FromSeconds(10);

    internal Task RunAsync(CancellationToken stop)
    {
        var releases = new WatchedReleases();
        return new LeaderLoop("the verdicts of releases", StateParts.None, leader) { Wakeup = errors.Wakeup }.RunAsync((state, now) =>
        {
            var times = errors.Times;
            var report = finder.Report(times.Count > 0 ? TimeSpan.Zero : MaxReportAge);
            return new(releases.Plan(state, report.Problems, times, now), now + Interval);
        }, stop);
    }
}
