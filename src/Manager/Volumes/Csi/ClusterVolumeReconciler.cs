using System.Diagnostics;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Volumes.Csi;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Volumes.Csi;

/// <summary>
/// Carries out the plan of one cluster volume until nothing is left to do. It makes one call at a time, as the CSI specification demands,
/// and changes no publication during a call.
/// </summary>
internal sealed class ClusterVolumeReconciler(string id, LeaderContext leader, ICsiController controller)
{
    private static readonly Backoff Retry = new() { First = TimeSpan.FromMilliseconds(500), Max = TimeSpan.FromSeconds(30) };

    private readonly Dictionary<ControllerCall, (int Count, DateTimeOffset RetryAt)> failures = [];

    private DateTimeOffset Now => leader.Cluster.Clock.Now(leader.Time);

    /// <param name="wakeup">Set when the volume has to be planned again.</param>
    internal Task RunAsync(Wakeup wakeup, CancellationToken stop) =>
        new LeaderLoop($"cluster volume {id}", StateParts.None, leader) { Wakeup = wakeup }.RunStepsAsync(async (state, now) =>
        {
            if (!state.ClusterVolumes.TryGetValue(id, out var volume))
                return null;
            if (ClusterVolumePlan.Steps(state, volume, now) is [_, ..] steps)
                return new([new Turn(steps) { At = now }]);
            var calls = ClusterVolumePlan.Calls(volume);
            foreach (var done in failures.Keys.Except(calls).ToList())
                failures.Remove(done);
            if (calls.Count == 0)
                return null;
            var next = calls.MinBy(call => failures.GetValueOrDefault(call).RetryAt);
            if (failures.TryGetValue(next, out var failed) && failed.RetryAt > now)
                return new([], failed.RetryAt);
            return await CallAsync(next, stop) is { } result ? new([result with { At = Now }]) : new([], now);
        }, stop);

    /// <summary>Returns the command that records the call's result, without its time; null if there is nothing new.</summary>
    private async Task<Command?> CallAsync(ControllerCall call, CancellationToken stop)
    {
        // A manager that has lost the leadership without knowing it could attach a volume that the new leader has moved.
        var state = await leader.Cluster.FreshAsync(stop);
        if (!state.ClusterVolumes.TryGetValue(id, out var volume) || !ClusterVolumePlan.Calls(volume).Contains(call))
            return null;
        var publication = call.Method is ControllerMethod.Publish or ControllerMethod.Unpublish ? volume.PublicationOn(call.Node) : null;
        try
        {
            var result = await InvokeAsync(call.Method, ClusterVolumeRules.ForPlugin(state, volume), publication, stop);
            leader.Log.ControllerCalled(call.Method, volume.Name);
            return result;
        }
        catch (CsiException failure)
        {
            var count = failures.GetValueOrDefault(call).Count + 1;
            failures[call] = (count, Now + Retry.Delay(count, 0));
            if (failure.Message == (publication is null ? volume.Error : publication.Error))
                return null;
            leader.Log.ControllerFailed(call.Method, volume.Name, failure.Message);
            return publication is null
                ? new RecordClusterVolume(id, null, failure.Message) { At = default }
                : Advance(publication, publication.State) with { Error = failure.Message };
        }
    }

    /// <summary>Returns the command that records the call's success, without its time.</summary>
    private async Task<Command> InvokeAsync(ControllerMethod method, CsiVolume volume, Publication? publication, CancellationToken stop)
    {
        switch (method)
        {
            case ControllerMethod.Create:
                return new RecordClusterVolume(id, await controller.CreateAsync(volume, stop), null) { At = default };
            case ControllerMethod.Publish:
                var context = await controller.PublishAsync(volume, publication!.PluginNodeId, stop);
                return Advance(publication, PublishState.Published) with { Context = context.Count > 0 ? context : null };
            case ControllerMethod.Unpublish:
                await controller.UnpublishAsync(volume, publication!.PluginNodeId, stop);
                return Advance(publication, null);
            case ControllerMethod.Delete:
                await controller.DeleteAsync(volume, stop);
                return new DeleteClusterVolume(id) { At = default };
            default:
                throw new UnreachableException();
        }
    }

    private AdvancePublication Advance(Publication publication, PublishState? to) =>
        new(id, publication.NodeId, publication.Number, publication.State, to) { At = default };
}
