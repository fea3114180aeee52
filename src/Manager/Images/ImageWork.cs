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

    /// <summary>The time for new tasks to get their nodes before a pulled image is copied, and between looks at their pulls.</summary>
    private static readonly TimeSpan CopyDelay = TimeSpan.FromSeconds(3);

    /// <summary>A deploy records the images that it has pulled before it stores the services that name them.</summary>
    private static readonly TimeSpan RecordGrace = TimeSpan.FromMinutes(1);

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

    /// <summary>The time of the next copy of each pulled image that lacks one.</summary>
    private readonly Dictionary<string, DateTimeOffset> copyTimes = new(StringComparer.Ordinal);

    /// <summary>The time until which each new record of a pulled image stays although nothing names it.</summary>
    private readonly Dictionary<string, DateTimeOffset> graces = new(StringComparer.Ordinal);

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
            if (old is null && image is { IsLocal: false })
                graces[name] = now + RecordGrace;

            // The next deploy of a released image waits for its copy, so no pause may outlast the record.
            foreach (var node in image is null ? old!.Nodes : [])
                delays.Remove((name, node));
        }

        foreach (var image in demand.Follow(before, state))
        {
            dirty.Add(image);
            if (!state.Images.ContainsKey(image))
                Search(image);
        }

        // A rollback makes the image of an old version essential again, and a new spec may allow other nodes.
        foreach (var (id, old, service) in state.Services.ChangesSince(before.Services))
            dirty.UnionWith(demand.NamedBy(id).Where(image => lacking.Contains(image) || old?.SpecVersion != service?.SpecVersion));
        FollowNodes(before);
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
            if (ImageSteps.Merge(state, seen) is { } image && demand.UsersOf(seen.Image).NeedsRecord(state, image))
                changes.Add(seen);
        }

        var ended = released.Take(MaxBatch).ToList();
        released.ExceptWith(ended);
        ended.RemoveAll(name => !state.Images.TryGetValue(name, out var image) || demand.UsersOf(name).NeedsRecord(state, image));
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
        copyTimes.Remove(name, out var copyTime);
        if (!users.NeedsRecord(state, image))
        {
            Release(name, now);
            return [];
        }

        graces.Remove(name);
        if (ImageCopyPlan.LacksCopy(state, image))
            lacking.Add(name);
        var plan = lacking.Contains(name) && demand.IsOfOldVersion(state, name) && !ImageCopyPlan.HasLostHolder(state, image)
            ? new([], [.. image.Failures.Select(failure => failure.Node)])
            : ImageCopyPlan.Plan(state, image, users, node => IsDelayed(name, node, now));
        var pulled = PlanPulled(image, users, copyTime, now);
        foreach (var node in plan.Forget.Except(pulled?.Candidates ?? []))
            observed.Enqueue(new(name, node));
        return pulled is null ? plan.Fetch : [.. plan.Fetch.Concat(pulled.Fetch).DistinctBy(fetch => fetch.Node)];
    }

    /// <summary>Null unless the image is a registry's, and a node could take a copy that it lacks.</summary>
    /// <param name="copyTime">The default value if it has lacked none so far.</param>
    private PulledImagePlan? PlanPulled(ReplicatedImage image, ImageUsers users, DateTimeOffset copyTime, DateTimeOffset now)
    {
        if (!PulledImages.Contains(image))
            return null;
        var services = users.Services.Order().Select(id => state.Services[id]).ToList();
        var isWanted = state.Nodes.Count > 1 && !demand.IsOfOldVersion(state, image.Name);
        var shortages = isWanted ? PulledImagePlan.ListShortages(state, image, services.ConvertAll(service => service.Spec)) : [];
        if (!isWanted || shortages.Count > 0 || !ImageCopyPlan.HasTwoCopies(state, image))
            lacking.Add(image.Name);
        shortages.RemoveAll(shortage => shortage.Candidates.Count == 0);
        if (shortages.Count == 0)
            return null;
        var plan = PulledImagePlan.Plan(state, image, services, shortages, node => IsDelayed(image.Name, node, now));
        var isDue = copyTime != default && copyTime <= now;
        if (copyTime == default || (isDue && plan.IsWaiting))
            retries.Enqueue(image.Name, copyTime = now + CopyDelay);
        copyTimes[image.Name] = copyTime;
        return isDue ? plan : plan with { Fetch = [] };
    }

    private bool IsDelayed(string image, NodeId node, DateTimeOffset now) => delays.GetValueOrDefault((image, node)).Until > now;

    private void Release(string name, DateTimeOffset now)
    {
        if (graces.TryGetValue(name, out var until) && until > now)
        {
            retries.Enqueue(name, until);
            return;
        }

        graces.Remove(name);
        if (state.Images.ContainsKey(name))
            released.Add(name);
    }

    private void FollowNodes(ClusterState before)
    {
        var concernsAll = false;
        var hasOtherPlacement = false;
        foreach (var (id, old, node) in state.Nodes.ChangesSince(before.Nodes))
        {
            if (node is null || ImageSourcePlan.CanServe(old) != ImageSourcePlan.CanServe(node)
                || before.NodeIndex.Managers.ContainsKey(id) != state.NodeIndex.Managers.ContainsKey(id))
                FollowNode(id);
            if (node is not { Status.State: NodeState.Ready })
                continue;
            var (isNew, isEdited) = (old?.Status.State != NodeState.Ready, old is not null && !ReferenceEquals(old.Spec, node.Spec));
            hasOtherPlacement |= isNew || isEdited;

            // It may be the first node of its architecture that could run an image.
            concernsAll = concernsAll
                || (isNew && !before.Nodes.Values.Any(other => other.Status.State == NodeState.Ready && IsAlike(other, node)))
                || (isEdited && !state.Nodes.Values.All(other => IsAlike(other, node)));
        }

        if (concernsAll)
            dirty.UnionWith(demand.Images);
        else if (hasOtherPlacement)
            dirty.UnionWith(lacking);

        static bool IsAlike(Node a, Node b) => PulledImages.ArchitectureOf(a) == PulledImages.ArchitectureOf(b);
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
