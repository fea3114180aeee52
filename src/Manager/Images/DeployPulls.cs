using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Images;

/// <summary>
/// Has nodes pull the images of a change with the user's logins, before the change is stored. So a login lives only as long as its request:
/// no later task and no later leader needs it.
/// </summary>
internal sealed class DeployPulls(Cluster cluster, NodeId self, Func<NodeId, INodeImages> nodes, TimeProvider time)
{
    private static readonly TimeSpan SlowPull = TimeSpan.FromMinutes(2);

    /// <summary>Returns a warning for each image that could not be pulled. Its tasks then try for themselves.</summary>
    internal async Task<IReadOnlyList<string>> RunAsync(ChangeImages change, CancellationToken stop)
    {
        var state = cluster.Current;
        var users = change.Specs.ToLookup(spec => ImageNames.For(spec.TaskTemplate), StringComparer.Ordinal);
        var images = users.Select(group => state.Images.GetValueOrDefault(group.Key) ?? new(group.Key))
            .Where(image => change.FindLogin(image.Name) is not null && PulledImages.Contains(image)).ToList();
        if (images.Count == 0)
            return [];
        var own = (await nodes(self).CheckAsync(new(images.ConvertAll(image => image.Name)), stop)).Held;
        var pulls = images.Where(image => !own.Any(held => held.IsLocal && held.Name == image.Name))
            .SelectMany(image => ListOrders(state, image, [.. users[image.Name]]).Select(order => new Pull(image.Name, order))).ToList();
        if (pulls.Count == 0)
            return [];
        await change.Admit();
        var results = await Task.WhenAll(pulls.Select(pull => PullAsync(state, pull, change, stop)));

        // The record comes before the change, so that the first tasks find the image, and no other stack may name a private one.
        var record = new RecordImages { At = time.GetUtcNow(), Observations = [.. results.Where(result => result.Held is not null)] };
        if (record.Observations.Count > 0 && (await cluster.ProposeAsync(record, stop)).Refusal is { } refusal)
            return [$"the nodes may not find the images that were pulled with your login: {refusal.Message}"];
        return
        [
            .. results.Where(result => result.Held is null)
                .Select(result => $"no node could pull the image {ImageNames.Shorten(result.Image)} with your login: {result.Failure}"),
        ];
    }

    /// <summary>For each architecture without a copy, the nodes to try in turn.</summary>
    private IEnumerable<List<NodeId>> ListOrders(ClusterState state, ReplicatedImage image, IReadOnlyList<ServiceSpec> specs)
    {
        var shortages = PulledImagePlan.ListShortages(state, image, specs);
        if (shortages.Count == 0 && !ImageHolders.Ready(state, image).Any())
            return [[self]]; // no node could run it yet
        var architecture = state.Nodes.GetValueOrDefault(self) is { } manager ? PulledImages.ArchitectureOf(manager) : null;

        // Some registries are reachable only from a manager.
        return shortages.Where(shortage => shortage.Copies == 0)
            .Select(shortage => shortage.Candidates.Union(shortage.Architecture == architecture ? [self] : []).ToList())
            .Where(order => order.Count > 0);
    }

    /// <summary>The next node begins when one has failed or is slow. The first that has the image ends the others.</summary>
    private async Task<ImageObservation> PullAsync(ClusterState state, Pull pull, ChangeImages change, CancellationToken stop)
    {
        var request = new ImageFetchRequest(pull.Image) { Login = change.FindLogin(pull.Image), ChecksAccess = true };
        var (waiting, running) = (new Queue<NodeId>(pull.Nodes), new List<Task<ImageObservation>>());
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop);
        ImageObservation? failure = null;
        try
        {
            while (waiting.Count + running.Count > 0)
            {
                if (waiting.TryDequeue(out var node))
                    running.Add(FetchAsync(node, request, ends.Token));
                var slow = DelayAsync(waiting.Count > 0 ? SlowPull : Timeout.InfiniteTimeSpan, ends.Token);
                var ended = await Task.WhenAny(running.Append(slow));
                stop.ThrowIfCancellationRequested();
                if (ended is not Task<ImageObservation> fetch || !running.Remove(fetch))
                    continue;
                var result = await fetch;
                if (result.Held is not null)
                    return result;
                failure ??= result;
            }

            return failure!;
        }
        finally
        {
            ends.Cancel();
            await Task.WhenAll(running.Cast<Task>())
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    /// <summary>A bare delay that is cancelled would complete the wait on the thread pool.</summary>
    private async Task DelayAsync(TimeSpan delay, CancellationToken stop) => await Task.Delay(delay, time, stop);

    private async Task<ImageObservation> FetchAsync(NodeId node, ImageFetchRequest request, CancellationToken stop)
    {
        try
        {
            return new(request.Image, node) { Held = await nodes(node).FetchAsync(request, stop) };
        }
        catch (RpcException failure)
        {
            return new(request.Image, node) { Failure = failure.Detail };
        }
    }

    private sealed record Pull(string Image, List<NodeId> Nodes);
}
