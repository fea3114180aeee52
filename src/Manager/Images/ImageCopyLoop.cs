using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Images;

/// <summary>Carries out the <see cref="ImageWork"/> while this manager leads. Calls of nodes run in the background.</summary>
internal sealed class ImageCopyLoop(LeaderContext leader, Func<NodeId, INodeImages> nodes)
{
    private const int MaxProblems = 10;
    private const StateParts Parts = StateParts.Members | StateParts.Services | StateParts.Images;

    private volatile bool isRunning;

    private DateTimeOffset Now => leader.Cluster.Clock.Now(leader.Time);

    /// <summary>The problems of images, which the leader reports as its own. A copy in progress is not a problem.</summary>
    internal IEnumerable<(string Subject, string Message)> Problems() =>
        isRunning ? ImageProblems.List(leader.Cluster.Current).Take(MaxProblems) : [];

    internal async Task RunAsync(CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var (loop, work) = (new LeaderLoop("the copies of images", Parts, leader), new ImageWork());

        // Each call returns the step that records its result, so that only the loop changes the work.
        var calls = new List<Task<Action<ImageWork>>>();
        RecordImages? command = null;
        isRunning = true;
        try
        {
            await loop.RunAsync(Plan, stop);
        }
        finally
        {
            isRunning = false;
            ends.Cancel();
            await Task.WhenAll(calls.Cast<Task>())
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        Decision Plan(ClusterState state, DateTimeOffset now)
        {
            if (state.Swarm is null)
                return Decision.Nothing;
            if (command is not null && loop.HasFailed)
                work = new(); // the results in that command are lost, so the nodes are asked again
            work.Follow(state, now);
            foreach (var call in calls.FindAll(call => call.IsCompleted))
            {
                calls.Remove(call);
                call.GetAwaiter().GetResult()(work);
            }

            if ((command = work.TakeCommand(now)) is not null)
                return new([command]);
            var begun = work.StartChecks().ConvertAll(check => CheckAsync(check.Node, check.Request, ends.Token));
            begun.AddRange(work.StartFetches(now).Select(fetch => FetchAsync(fetch.Node, fetch.Request, ends.Token)));
            begun.ForEach(loop.Wakeup.SetAfter);
            calls.AddRange(begun);
            return new((command = work.TakeCommand(now)) is null ? [] : [command], work.WakeAt);
        }
    }

    private async Task<Action<ImageWork>> CheckAsync(NodeId node, ImageCheckRequest request, CancellationToken stop)
    {
        try
        {
            var reply = await nodes(node).CheckAsync(request, stop);
            return work => work.EndCheck(node, request, reply);
        }
        catch (RpcException)
        {
            return work => work.EndCheck(node, request, null);
        }
    }

    private async Task<Action<ImageWork>> FetchAsync(NodeId node, ImageFetchRequest request, CancellationToken stop)
    {
        var result = new ImageObservation(request.Image, node);
        try
        {
            result = result with { Held = await nodes(node).FetchAsync(request, stop) };
        }
        catch (RpcException failure)
        {
            result = result with { Failure = failure.Detail };
        }

        return work => work.EndFetch(result, Now);
    }
}
