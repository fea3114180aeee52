using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Images;

/// <summary>
/// The leader's pending work on images: the checks and downloads that are due, and their results until they are written. It has no clock
/// and makes no call. All of it follows from the state, so a new leader begins with an empty one.
/// </summary>
internal sealed class ImageWork
{
    /// <summary>A person can remove an image from a holder, or load one on a manager. Both are noticed after this time.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);

    private static readonly Backoff Retry = new() { First = TimeSpan.FromSeconds(10), Max = TimeSpan.FromMinutes(5) };

    private const int MaxChecks = 8, MaxFetches = 8, MaxBatch = 500, MaxReasonLength = 400;

    private readonly ImageDemand demand = new();
    private readonly HashSet<string> dirty = new(StringComparer.Ordinal);

    /// <summary>The images that are planned again when a download ends, because too many were running.</summary>
    private readonly Queue<string> deferred = [];

    private readonly Dictionary<NodeId, HashSet<string>> unasked = [];
    private readonly HashSet<NodeId> checking = [];
    private readonly HashSet<(string Image, NodeId Node)> fetching = [];
    private readonly Dictionary<(string Image, NodeId Node), (int Attempts, DateTimeOffset Until)> delays = [];
    private readonly PriorityQueue<string, DateTimeOffset> retries = new();
    private readonly Queue<ImageObservation> observed = [];
    private readonly HashSet<string> released = new(StringComparer.Ordinal);
    private readonly ImageIndex<NodeId> byNode = new();

    /// <summary>The images that lack a copy, which any new node may take.</summary>
    private readonly HashSet<string> lacking = new(StringComparer.Ordinal);

    private ClusterState state = ClusterState.Empty;
    private DateTimeOffset nextCheck;

    internal DateTimeOffset WakeAt => retries.TryPeek(out _, out var retry) && retry < nextCheck ? retry : nextCheck;

    internal void Follow(ClusterState next, DateTimeOffset now)
    {
        var before = state;
        state = next;
        foreach (var (name, old, image) in state.Images.ChangesSince(before.Images))
        {
            dirty.Add(name);
            byNode.SetSubjects(name, image?.Nodes ?? []);
            if (image?.Holders.Count < old?.Holders.Count)
                Search(name);
        }

        foreach (var image in demand.Follow(before, state))
        {
            dirty.Add(image);
            if (!state.Images.ContainsKey(image))
                Search(image);
        }

        // A rollback makes the image of an old version essential again.
        dirty.UnionWith(
            state.Services.ChangesSince(before.Services).SelectMany(change => demand.NamedBy(change.Key)).Where(lacking.Contains));
        foreach (var (id, old, node) in state.Nodes.ChangesSince(before.Nodes))
        {
            if (node is null || ImageSourcePlan.CanServe(old) != ImageSourcePlan.CanServe(node)
                || before.NodeIndex.Managers.ContainsKey(id) != state.NodeIndex.Managers.ContainsKey(id))
                FollowNode(id);
        }

        foreach (var image in state.RegistryLogins.ChangesSince(before.RegistryLogins).SelectMany(login => demand.NamedBy(login.Key)))
        {
            dirty.Add(image);
            foreach (var node in byNode.Naming(image))
                delays.Remove((image, node));
        }

        while (retries.TryPeek(out _, out var due) && due <= now)
            dirty.Add(retries.Dequeue());
        if (now >= nextCheck)
            CheckAll(now);
    }

    /// <summary>The next entry to write; null if there is none. The downloads are planned only from a state that has it.</summary>
    internal RecordImages? TakeCommand(DateTimeOffset now)
    {
        var changes = new List<ImageObservation>();
        while (changes.Count < MaxBatch && observed.TryDequeue(out var seen))
        {
            if (ImageSteps.Merge(state, seen) is { } image && demand.UsersOf(seen.Image).NeedsRecord(image))
                changes.Add(seen);
        }

        var ended = released.Take(MaxBatch).ToList();
        released.ExceptWith(ended);
        ended.RemoveAll(name => !state.Images.TryGetValue(name, out var image) || demand.UsersOf(name).NeedsRecord(image));
        return changes.Count + ended.Count == 0 ? null : new() { At = now, Observations = changes, Released = ended };
    }

    internal List<(NodeId Node, ImageCheckRequest Request)> StartChecks()
    {
        var started = new List<(NodeId, ImageCheckRequest)>();
        foreach (var (node, images) in unasked.Where(entry => !checking.Contains(entry.Key)).Take(MaxChecks - checking.Count).ToList())
        {
            var some = images.Take(MaxBatch).ToList();
            images.ExceptWith(some);
            if (images.Count == 0)
                unasked.Remove(node);
            checking.Add(node);
            started.Add((node, new(some)));
        }

        return started;
    }

    internal List<(NodeId Node, ImageFetchRequest Request)> StartFetches(DateTimeOffset now)
    {
        var started = new List<(NodeId, ImageFetchRequest)>();
        // Changed images go first, because a deploy may wait for them.
        foreach (var name in dirty)
            Start(name);
        dirty.Clear();
        while (fetching.Count < MaxFetches && deferred.TryDequeue(out var name))
            Start(name);
        return started;

        void Start(string name)
        {
            var due = Plan(name, now).Where(fetch => !fetching.Contains((name, fetch.Node))).ToList();
            if (due.Count > MaxFetches - fetching.Count)
                deferred.Enqueue(name);
            foreach (var fetch in due.Take(MaxFetches - fetching.Count))
            {
                fetching.Add((name, fetch.Node));
                started.Add(fetch);
            }
        }
    }

    /// <param name="reply">Null if the node has not responded. It then keeps its copies until it is down.</param>
    internal void EndCheck(NodeId node, ImageCheckRequest request, ImageCheckReply? reply)
    {
        checking.Remove(node);
        if (reply is null)
            return;
        var held = reply.Held.ToLookup(image => image.Name, StringComparer.Ordinal);
        foreach (var name in request.Images)
        {
            var failure = state.Images.GetValueOrDefault(name)?.FailureOn(node);
            observed.Enqueue(new(name, node) { Held = held[name].FirstOrDefault(), Failure = failure });
        }
    }

    internal void EndFetch(ImageObservation result, DateTimeOffset now)
    {
        var key = (result.Image, result.Node);
        fetching.Remove(key);
        dirty.Add(result.Image);
        observed.Enqueue(result with { Failure = result.Failure?[..Math.Min(result.Failure.Length, MaxReasonLength)] });
        // Also after a success: a node that loses each copy at once must not get them without a pause.
        var attempts = result.Held is null ? delays.GetValueOrDefault(key).Attempts + 1 : 1;
        delays[key] = (attempts, now + Retry.Delay(attempts, 0));
        retries.Enqueue(result.Image, delays[key].Until);
    }

    private IReadOnlyList<(NodeId Node, ImageFetchRequest Request)> Plan(string name, DateTimeOffset now)
    {
        var (image, users) = (state.Images.GetValueOrDefault(name) ?? new(name), demand.UsersOf(name));
        lacking.Remove(name);
        if (!users.NeedsRecord(image))
        {
            if (state.Images.ContainsKey(name))
                released.Add(name);
            return [];
        }

        if (ImageReplicaPlan.LacksCopy(state, image))
            lacking.Add(name);
        var plan = lacking.Contains(name) && demand.IsOfOldVersion(state, name) && !ImageReplicaPlan.HasLostHolder(state, image)
            ? new([], [.. image.Failures.Select(failure => failure.Node)])
            : ImageReplicaPlan.Plan(state, image, users, node => delays.GetValueOrDefault((name, node)).Until > now);
        foreach (var node in plan.Forget)
            observed.Enqueue(new(name, node));
        return plan.Fetch;
    }

    /// <summary>The node has come, gone or changed its role. One that is back may have another disk.</summary>
    private void FollowNode(NodeId node)
    {
        dirty.UnionWith(lacking);
        dirty.UnionWith(state.VolumeIndex.OnNode(node).SelectMany(name => ImageNames.For(state, state.Volumes[name])).Select(u => u.Image));
        foreach (var image in byNode.NamedBy(node))
        {
            dirty.Add(image);
            Ask(image, [node]);
        }

        // A manager can have images that no record names it for, such as those that a restore has loaded.
        foreach (var image in state.NodeIndex.Managers.ContainsKey(node) ? demand.Images : [])
            Ask(image, [node]);
    }

    /// <summary>A pass over the images, which costs one call for each manager and each holder.</summary>
    private void CheckAll(DateTimeOffset now)
    {
        nextCheck = now + CheckInterval;
        dirty.UnionWith(lacking);
        foreach (var image in demand.Images)
            Ask(image, state.NodeIndex.Managers.Keys.Concat(byNode.Naming(image)));
        foreach (var key in delays.Where(delay => delay.Value.Until + Retry.Max < now).Select(delay => delay.Key).ToList())
            delays.Remove(key);
    }

    private void Search(string image) => Ask(
        image,
        state.NodeIndex.Managers.Keys.Concat(ImageSourcePlan.Plan(state, image, demand.UsersOf(image).Services).Peers.Select(p => p.Node)));

    private void Ask(string image, IEnumerable<NodeId> nodes)
    {
        foreach (var node in nodes.Where(node => ImageSourcePlan.CanServe(state.Nodes.GetValueOrDefault(node))))
        {
            if (!unasked.TryAdd(node, [image]))
                unasked[node].Add(image);
        }
    }
}
