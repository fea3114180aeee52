using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;

namespace Orchestrator.Manager.Alerts;

/// <summary>While this manager leads, looks up the services' tags once a day, if the operator has switched that on.</summary>
internal sealed class ImageCheckLoop(LeaderContext leader, LookUpDigest lookUp)
{
    internal async Task RunAsync(CancellationToken stop)
    {
        await leader.WaitUntilResumedAsync(stop);
        var finder = new OutdatedFinder(lookUp, leader.Time);
        await new LeaderLoop("the check of images", StateParts.Members, leader).RunStepsAsync(StepAsync, stop);

        async ValueTask<Decision?> StepAsync(ClusterState state, DateTimeOffset now)
        {
            if (ImageCheckPlan.FindDueTime(state, now) is not { } due)
                return Decision.Nothing;
            if (due > now)
                return new([], due);

            // If the result is not stored, the next step has the same lookups without a request.
            var rows = await finder.FindAsync(state, ImageCheckPlan.ListServices(state), OutdatedFinder.MaxAge, [], stop);
            foreach (var row in rows.Where(row => row.Error is not null).DistinctBy(row => row.Image, StringComparer.Ordinal))
                leader.Log.ImageNotChecked(row.Image, row.Error!);
            return new([ImageCheckPlan.Plan(state, rows, leader.Cluster.Clock.Now(leader.Time))]);
        }
    }
}
