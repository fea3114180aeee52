using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Images;

/// <summary>Holds back the response to a deploy until the images that were built or loaded on this manager are on a second node.</summary>
/// <param name="own">This node's images.</param>
internal sealed class ImageCopyWaiter(Cluster cluster, NodeId self, INodeImages own, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(30);

    /// <summary>The interval at which a waiting manager confirms that a leader is there to make the copy.</summary>
    private static readonly TimeSpan LeaderCheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>Returns a warning for each image that no other node could take. The deploy is stored by now, so nothing fails it.</summary>
    /// <param name="services">The names of the deployed services.</param>
    internal async Task<IReadOnlyList<string>> WaitAsync(IEnumerable<string> services, CancellationToken stop)
    {
        var state = cluster.Current;
        var wanted = services.ToHashSet(StringComparer.Ordinal);
        var heldBack = state.Deploys.Values.SelectMany(deploy => deploy.Pending?.Spec.Services ?? [])
            .Where(spec => wanted.Contains(spec.Name));
        var names = wanted.Select(state.ServiceIndex.Named).OfType<Service>().Select(service => service.Spec).Concat(heldBack)
            .SelectMany(spec => ImageNames.All(spec.TaskTemplate)).Distinct(StringComparer.Ordinal).ToList();
        var found = (await own.CheckAsync(new(names), stop)).Held.Where(image => image.IsLocal)
            .Select(image => new ImageObservation(image.Name, self) { Held = image })
            .Where(seen => ImageSteps.Merge(state, seen) is not null).ToList();
        try
        {
            var record = new RecordImages { At = time.GetUtcNow(), Observations = found };
            if (found.Count > 0 && (await cluster.ProposeAsync(record, stop)).Refusal is { } refusal)
                return [$"the images of this deploy may exist only on this node: {refusal.Message}"];
            var (wakeup, began) = (new Wakeup(), time.GetTimestamp());
            for (state = cluster.Current; Records().Any(IsPending) && time.GetElapsedTime(began) < Timeout;)
            {
                using (cluster.WakeOnChange(state, StateParts.Members | StateParts.Images, wakeup))
                    await wakeup.WaitAsync(LeaderCheckInterval, time, stop);
                state = await cluster.FreshAsync(stop);
            }
        }
        catch (ClusterUnavailableException lost)
        {
            return [$"the images of this deploy may exist only on this node: {lost.Message}"];
        }

        return [.. Records().Select(image => ImageProblems.DescribeSingleCopy(state, image)).OfType<string>()];

        IEnumerable<ReplicatedImage> Records() => names.Select(state.Images.GetValueOrDefault).OfType<ReplicatedImage>();

        bool IsPending(ReplicatedImage image) => !ImageCopyPlan.HasTwoCopies(state, image)
            && ImageHolders.Ready(state, image).Any(ImageSourcePlan.CanServe)
            && ImageCopyPlan.Candidates(state, image).Any(node => image.FailureOn(node) is null);
    }
}
