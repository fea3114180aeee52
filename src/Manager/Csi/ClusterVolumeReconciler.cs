using System.Diagnostics;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Csi;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Csi;

/// <summary>
/// Carries out the plan of one cluster volume until nothing is left to do. It makes one call at a time, as the CSI specification demands,
/// and changes no publication during a call.
/// </summary>
internal sealed class ClusterVolumeReconciler(string id, Cluster cluster, ICsiController controller, LoopServices loop)
{
    private static readonly Backoff Retry = new() { First = TimeSpan.FromMilliseconds(500), Max = TimeSpan.FromSeconds(30) };

    private readonly Lock guard = new();
    private readonly AsyncSignal signal = new();
    private readonly Dictionary<ControllerCall, (int Count, DateTimeOffset RetryAt)> failures = [];
    private bool isChanged;
    private bool hasEnded;

    /// <summary>Has the volume planned again; false if this reconciler has ended.</summary>
    internal bool TryWake()
    {
        lock (guard)
        {
            if (hasEnded)
                return false;
            isChanged = true;
        }

        signal.NotifyAll();
        return true;
    }

    internal Task RunAsync(CancellationToken stop) =>
        new LoopWork("cluster volumes", loop.Time, loop.Log).UntilDoneAsync($"reconciling volume {id}", () => ReconcileAsync(stop), stop);

    private async Task ReconcileAsync(CancellationToken stop)
    {
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            lock (guard)
                isChanged = false;
            var (state, now) = (cluster.Current, cluster.Clock.Now(loop.Time));
            var volume = state.ClusterVolumes.GetValueOrDefault(id);
            if (volume is not null && ClusterVolumePlan.Steps(state, volume, now) is [_, ..] steps)
            {
                await WriteAsync(new Turn(steps) { At = now }, stop);
                continue;
            }

            var calls = volume is null ? [] : ClusterVolumePlan.Calls(volume);
            foreach (var done in failures.Keys.Except(calls).ToList())
                failures.Remove(done);
            if (calls.Count == 0)
            {
                lock (guard)
                    hasEnded = !isChanged;
                if (hasEnded)
                    return;
                continue;
            }

            var next = calls.MinBy(call => failures.GetValueOrDefault(call).RetryAt);
            var delay = failures.TryGetValue(next, out var failed) ? failed.RetryAt - now : TimeSpan.Zero;
            await (delay > TimeSpan.Zero ? WaitAsync(delay, stop) : CallAsync(next, stop));
        }
    }

    private async Task WaitAsync(TimeSpan delay, CancellationToken stop)
    {
        var woken = signal.NextAsync(stop);
        using var timer = loop.Time.CreateTimer(static s => ((AsyncSignal)s!).NotifyAll(), signal, delay, Timeout.InfiniteTimeSpan);
        bool isDue;
        lock (guard)
            isDue = isChanged;
        if (isDue)
            signal.NotifyAll();
        await woken;
    }

    private async Task CallAsync(ControllerCall call, CancellationToken stop)
    {
        // A manager that has lost the leadership without knowing it could attach a volume that the new leader has moved.
        var state = await cluster.FreshAsync(stop);
        if (!state.ClusterVolumes.TryGetValue(id, out var volume) || !ClusterVolumePlan.Calls(volume).Contains(call))
            return;
        var publication = call.Method is ControllerMethod.Publish or ControllerMethod.Unpublish ? volume.PublicationOn(call.Node) : null;
        Command result;
        try
        {
            result = await InvokeAsync(call.Method, ClusterVolumeRules.ForPlugin(state, volume), publication, stop);
            loop.Log.ControllerCalled(call.Method, volume.Name);
        }
        catch (CsiException failure)
        {
            var count = failures.GetValueOrDefault(call).Count + 1;
            failures[call] = (count, cluster.Clock.Now(loop.Time) + Retry.Delay(count, loop.Jitter()));
            if (failure.Message == (publication is null ? volume.Error : publication.Error))
                return;
            loop.Log.ControllerFailed(call.Method, volume.Name, failure.Message);
            result = publication is null
                ? new RecordClusterVolume(id, null, failure.Message) { At = default }
                : Advance(publication, publication.State) with { Error = failure.Message };
        }

        await WriteAsync(result with { At = cluster.Clock.Now(loop.Time) }, stop);
    }

    /// <summary>Only a fault of Apply refuses these commands. The exception makes the loop back off, instead of filling the log.</summary>
    private async Task WriteAsync(Command command, CancellationToken stop)
    {
        if ((await cluster.ProposeAsLeaderAsync(command, stop)).Refusal is { } refusal)
            throw new InvalidOperationException(refusal.Message);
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
