using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Dispatch.Endpoints;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Dispatch;

/// <summary>
/// Defers the stop of tasks until they are deregistered. A task's node does not learn of the stop while ports, routes, virtual addresses or
/// service names on other nodes may still lead to it. On its own node a task loses its new connections by the message that stops it.
/// (moby#30321 shows what happens otherwise.) It has no clock: callers pass the time.
/// </summary>
/// <remarks>
/// Whenever nodes lose backends, a deregistration waits for just these nodes. A stop waits for the open deregistrations that may include
/// its task. A new leader does not know what the nodes have, so its term begins with a deregistration of everything on all nodes.
/// </remarks>
internal sealed class DeferredStops(NodeDirectory nodes, ILogger log)
{
    /// <summary>
    /// The longest time to wait for a node. A node that is busy, or does not run, sends clients to the task until it handles the new table,
    /// but one that never does must not keep the task for ever. A node that is down is not waited for.
    /// </summary>
    internal static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private const ulong Unsent = ulong.MaxValue;

    private readonly Queue<Deregistration> byDeadline = [];
    private readonly Dictionary<ServiceId, List<Deregistration>> byService = [];

    /// <summary>The deregistrations that each node has to confirm, with the number of the message that carried them.</summary>
    private readonly Dictionary<NodeId, List<(Deregistration Open, ulong Sequence)>> unconfirmed = [];

    /// <summary>The number of deregistrations that each task waits for.</summary>
    private readonly Dictionary<TaskId, int> held = [];
    private Deregistration? first;
    private TimeSpan now;

    /// <summary>One silent node holds up the stops of all published services, and one warning stands for them all.</summary>
    private TimeSpan nextWarning;

    internal TimeSpan? NextDeadline => byDeadline.TryPeek(out var oldest) ? oldest.Deadline : null;

    internal bool Holds(TaskId task) => held.ContainsKey(task);

    /// <summary>Sets the time, and gives up on the nodes that have not confirmed in time.</summary>
    internal void Expire(TimeSpan time)
    {
        now = time;
        while (byDeadline.TryPeek(out var oldest) && (oldest.Deadline <= now || oldest.Nodes.Count == 0))
        {
            byDeadline.Dequeue();
            if (oldest.Tasks is [var (task, host), ..] && now >= nextWarning)
            {
                log.StoppedUnconfirmed(task, oldest.Nodes.First(node => node != host));
                nextWarning = now + MaxWait;
            }

            oldest.Late = [.. oldest.Nodes];
            foreach (var node in oldest.Late)
                Settle(node, entry => entry.Open == oldest);
        }
    }

    /// <summary>Called once, with the first state of the term.</summary>
    internal void DeregisterAll() => first = Begin(null, HashRange.All, nodes.Members.All);

    /// <summary>These nodes may lose backends of the service that are in this range.</summary>
    internal void Deregister(ServiceId service, HashRange range, IEnumerable<NodeEntry> clients)
    {
        if (Begin(service, range, clients) is not { } open)
            return;
        byService.TryAdd(service, []);
        byService[service].Add(open);
    }

    /// <summary>Has the proxies of these nodes confirm their present table, as they do before a stop.</summary>
    /// <param name="done">Gets the nodes that have not done so in time.</param>
    internal void AwaitProxies(IEnumerable<NodeEntry> proxies, Action<IReadOnlyList<NodeId>> done)
    {
        var open = new Deregistration(null, HashRange.All, now + MaxWait) { Done = done };
        if (!Begin(open, proxies, FeedParts.Confirmation))
            done([]);
    }

    /// <summary>Defers the stop of a running task if other nodes may still lead to it. Returns whether it is deferred.</summary>
    internal bool Hold(ServiceTask task)
    {
        var hash = HashRange.Hash(task.Id.Value);
        foreach (var open in (byService.GetValueOrDefault(task.ServiceId) ?? []).Append(first))
        {
            if (open is null || !open.Range.Contains(hash) || !open.WaitsForOthersThan(task.NodeId))
                continue;
            open.Tasks.Add((task.Id, task.NodeId));
            held[task.Id] = held.GetValueOrDefault(task.Id) + 1;
        }

        return Holds(task.Id);
    }

    /// <summary>Records that the node has been sent its present endpoints. Returns whether it has to confirm them.</summary>
    /// <param name="sequence">The message with the endpoints; null if they are the same, so the node has lost no backend.</param>
    internal bool Sent(NodeId node, ulong? sequence)
    {
        if (sequence is null)
            Settle(node, entry => entry.Sequence == Unsent);
        return sequence is { } message && Renumber(node, sent => sent == Unsent, message);
    }

    /// <summary>The node has another session, whose messages are numbered from the start.</summary>
    internal void Reconnected(NodeId node) => Renumber(node, _ => true, Unsent);

    /// <summary>The node uses the endpoints of the message with this number.</summary>
    internal void Confirm(NodeId node, ulong sequence) => Settle(node, entry => entry.Sequence != Unsent && entry.Sequence <= sequence);

    /// <summary>The node is down or has no tunnels.</summary>
    internal void Forget(NodeId node) => Settle(node, _ => true);

    private Deregistration? Begin(ServiceId? service, HashRange range, IEnumerable<NodeEntry> clients)
    {
        var open = new Deregistration(service, range, now + MaxWait);
        return Begin(open, clients.Where(node => node.Location.IsConnected), FeedParts.Rows) ? open : null;
    }

    private bool Begin(Deregistration open, IEnumerable<NodeEntry> clients, FeedParts parts)
    {
        foreach (var node in clients)
        {
            open.Nodes.Add(node.Id);
            unconfirmed.TryAdd(node.Id, []);
            unconfirmed[node.Id].Add((open, Unsent));
            node.Mark(parts | FeedParts.Urgent);
        }

        if (open.Nodes.Count > 0)
            byDeadline.Enqueue(open);
        return open.Nodes.Count > 0;
    }

    private bool Renumber(NodeId node, Func<ulong, bool> matches, ulong sequence)
    {
        var (entries, isFound) = (unconfirmed.GetValueOrDefault(node), false);
        for (var i = 0; i < entries?.Count; i++)
        {
            if (matches(entries[i].Sequence))
                (entries[i], isFound) = ((entries[i].Open, sequence), true);
        }

        return isFound;
    }

    private void Settle(NodeId node, Predicate<(Deregistration Open, ulong Sequence)> isSettled)
    {
        if (!unconfirmed.TryGetValue(node, out var entries))
            return;
        foreach (var (open, _) in entries.FindAll(isSettled))
        {
            open.Nodes.Remove(node);
            if (open.Nodes.Count <= 1)
                Release(open);
        }

        entries.RemoveAll(isSettled);
        if (entries.Count == 0)
            unconfirmed.Remove(node);
    }

    private void Release(Deregistration open)
    {
        foreach (var (task, host) in open.Tasks.Where(task => !open.WaitsForOthersThan(task.Host)))
        {
            if (--held[task] > 0)
                continue;
            held.Remove(task);
            nodes.Find(host)?.Feed?.Mark(task, FeedParts.Urgent);
        }

        open.Tasks.RemoveAll(task => !open.WaitsForOthersThan(task.Host));
        if (open is { Nodes.Count: 0, Service: { } service } && byService[service].Remove(open) && byService[service].Count == 0)
            byService.Remove(service);
        if (open.Nodes.Count == 0)
            open.Done?.Invoke(open.Late);
    }

    /// <summary>The removal of backends from the tables of some nodes.</summary>
    /// <param name="service">Null: all services.</param>
    private sealed class Deregistration(ServiceId? service, HashRange range, TimeSpan deadline)
    {
        internal ServiceId? Service { get; } = service;
        internal HashRange Range { get; } = range;
        internal TimeSpan Deadline { get; } = deadline;

        /// <summary>The nodes that have not confirmed it.</summary>
        internal HashSet<NodeId> Nodes { get; } = [];

        /// <summary>The nodes that had not confirmed it at its deadline.</summary>
        internal IReadOnlyList<NodeId> Late { get; set; } = [];

        internal Action<IReadOnlyList<NodeId>>? Done { get; init; }

        /// <summary>The tasks whose stop waits for it.</summary>
        internal List<(TaskId Id, NodeId Host)> Tasks { get; } = [];

        internal bool WaitsForOthersThan(NodeId host) => Nodes.Count > (Nodes.Contains(host) ? 1 : 0);
    }
}
