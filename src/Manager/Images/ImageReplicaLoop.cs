using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Rules;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Images;

/// <summary>Carries out the <see cref="ImageWork"/> while this manager leads. Calls of nodes run in the background.</summary>
internal sealed class ImageReplicaLoop(Cluster cluster, Func<NodeId, INodeImages> nodes, TimeProvider time)
{
    private const int MaxProblems = 10;
    private const StateParts Parts = StateParts.Members | StateParts.Services | StateParts.Images;

    private volatile bool isRunning;

    private DateTimeOffset Now => cluster.Clock.Now(time);

    /// <summary>The problems of images, which the leader reports as its own. A copy in progress is not a problem.</summary>
    internal IEnumerable<(string Subject, string Message)> Problems() =>
        isRunning ? ImageProblems.List(cluster.Current).Take(MaxProblems) : [];

    internal async Task RunAsync(CancellationToken stop)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var (work, calls) = (new ImageWork(), new List<Task<Action<ImageWork>>>());
        isRunning = true;
        try
        {
            while (true)
            {
                stop.ThrowIfCancellationRequested();
                await TurnAsync(work, calls, ends.Token);
            }
        }
        finally
        {
            isRunning = false;
            ends.Cancel();
            await EndedAsync(Task.WhenAll(calls));
        }
    }

    /// <param name="calls">Each returns the step that records its result, so that only the loop changes the work.</param>
    private async Task TurnAsync(ImageWork work, List<Task<Action<ImageWork>>> calls, CancellationToken stop)
    {
        var state = cluster.Current;
        if (state.Swarm is null || !ImageReplicaPlan.IsInForce(state))
        {
            await cluster.NewerThanAsync(state, StateParts.Members, stop);
            return;
        }

        work.Follow(state, Now);
        foreach (var call in calls.FindAll(call => call.IsCompleted))
        {
            calls.Remove(call);
            (await call)(work);
        }

        if (await WriteAsync(work.TakeCommand(Now), stop))
            return;
        calls.AddRange(work.StartChecks().Select(check => CheckAsync(check.Node, check.Request, stop)));
        calls.AddRange(work.StartFetches(Now).Select(fetch => FetchAsync(fetch.Node, fetch.Request, stop)));
        if (await WriteAsync(work.TakeCommand(Now), stop))
            return;

        using var awake = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var changed = new StateWaiter(cluster, Parts, time).WaitAsync(state, work.WakeAt - Now, awake.Token);
        await Task.WhenAny(calls.Append(changed));
        awake.Cancel();
        await EndedAsync(changed);
    }

    private async Task<bool> WriteAsync(RecordImages? command, CancellationToken stop)
    {
        if (command is not null && (await cluster.ProposeAsync(command, stop)).Refusal is { } refusal)
            throw new InvalidOperationException($"the locations of images were not recorded: {refusal.Message}");
        return command is not null;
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

    private static async Task EndedAsync(Task cancelled) =>
        await cancelled.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
}
