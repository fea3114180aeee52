using System.Diagnostics;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Bench.Scale.Day;

/// <summary>Records what all agents do with their tasks, and checks the invariants that no single node can see.</summary>
internal sealed class TaskLedger
{
    private const int MaxPrinted = 20;

    /// <summary>
    /// With start-first, a new task does not wait for one that is being stopped. The stop may wait ten seconds for other nodes.
    /// The agents cannot tell such a task from a wanted one, so a surplus counts only if it lasts longer than this.
    /// </summary>
    private static readonly TimeSpan MaxSurplusTime = TimeSpan.FromSeconds(20);

    private readonly Lock guard = new();
    private readonly Dictionary<TaskId, Entry> tasks = [];
    private readonly Dictionary<string, List<Entry>> runningBySlot = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Entry> runningByAddress = new(StringComparer.Ordinal);
    private readonly HashSet<string> startingFirst = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> surplusSince = new(StringComparer.Ordinal);
    private int violations;

    internal int Violations => Volatile.Read(ref violations);

    internal void Violate(string description)
    {
        if (Interlocked.Increment(ref violations) <= MaxPrinted)
            Console.WriteLine($"VIOLATION: {description}");
    }

    /// <summary>Lets the service run one task of another revision beside each of its tasks.</summary>
    internal void AllowStartFirst(string service)
    {
        lock (guard)
            startingFirst.Add(service);
    }

    /// <summary>A node has received a task that it does not have.</summary>
    internal void Assigned(NodeId node, ServiceTask task)
    {
        lock (guard)
        {
            if (task.NodeId != node)
                Violate($"node {node} got task {task.Id}, which is placed on node {task.NodeId}");
            if (tasks.TryGetValue(task.Id, out var known) && (known.Node != node || !task.Status.State.IsTerminal()))
                Violate($"node {node} got {known}, which was assigned before");
            tasks[task.Id] = new(task.Id, node, task.ServiceName, task.Slot, task.Spec.ForceUpdate)
            {
                Replaces = task.Replaces?.TaskId,
                Addresses = [.. task.NetworksAttachments.SelectMany(a => a.Addresses.Select(cidr => $"{cidr} of network {a.NetworkId}"))],
            };
        }
    }

    /// <summary>Checks that a new session's task has the state that an earlier session has acknowledged, or a later one.</summary>
    internal void CheckStored(ServiceTask task, TaskState acknowledged)
    {
        if (task.Status.State < acknowledged && !task.Status.State.IsTerminal())
            Violate($"task {task.Id} is {task.Status.State} again, after {acknowledged} was acknowledged");
    }

    internal void Entered(TaskId id, TaskState state)
    {
        lock (guard)
        {
            if (state == TaskState.Running)
                Start(tasks[id]);
            else if (state.IsTerminal())
                Release(tasks[id]);
        }
    }

    /// <summary>Exempts the tasks of a node that is cut off: the managers cannot stop them, and have to replace them anyway.</summary>
    internal void Excuse(IEnumerable<TaskId> lost)
    {
        lock (guard)
        {
            foreach (var entry in lost.Select(id => tasks[id]))
            {
                entry.IsExcused = true;
                Release(entry);
            }
        }
    }

    /// <summary>Counts every surplus from now: a node that is still looking for the leader gets no stop.</summary>
    internal void RestartSurplusTimes()
    {
        lock (guard)
        {
            foreach (var slot in surplusSince.Keys.ToList())
                surplusSince[slot] = Stopwatch.GetTimestamp();
        }
    }

    private void Start(Entry task)
    {
        if (task.IsExcused)
            return;
        foreach (var address in task.Addresses.Where(address => !runningByAddress.TryAdd(address, task)))
            Violate($"{task} starts with address {address}, which {runningByAddress[address]} has");
        if (!runningBySlot.TryGetValue(task.SlotKey, out var slot))
            runningBySlot[task.SlotKey] = slot = [];
        var others = slot.FindAll(other => other.Id != task.Replaces);
        slot.Add(task);
        if (startingFirst.Contains(task.Service))
        {
            if (HasSurplus(slot))
                surplusSince.TryAdd(task.SlotKey, Stopwatch.GetTimestamp());
        }
        else if (others.Count > 0)
            Violate($"{task} starts beside {string.Join(" and ", others)}");
    }

    /// <summary>Whether a slot runs more than start-first allows. A task on a drained node runs until its replacement does.</summary>
    private static bool HasSurplus(List<Entry> slot) =>
        slot.FindAll(task => !slot.Exists(other => other.Replaces == task.Id)) is var counted
        && (counted.Count > 2 || (counted is [var old, var next] && old.Revision == next.Revision));

    private void LeaveSlot(Entry task)
    {
        if (runningBySlot.TryGetValue(task.SlotKey, out var slot) && slot.Remove(task) && !HasSurplus(slot)
            && surplusSince.Remove(task.SlotKey, out var since) && Stopwatch.GetElapsedTime(since) > MaxSurplusTime)
            Violate($"{task} ran beside {string.Join(" and ", slot)} for {Stopwatch.GetElapsedTime(since).TotalSeconds:F0} s");
    }

    private void Release(Entry task)
    {
        LeaveSlot(task);
        foreach (var address in task.Addresses.Where(address => runningByAddress.GetValueOrDefault(address)?.Id == task.Id))
            runningByAddress.Remove(address);
    }

    private sealed record Entry(TaskId Id, NodeId Node, string Service, int Slot, ulong Revision)
    {
        internal required TaskId? Replaces { get; init; }

        internal required string[] Addresses { get; init; }

        internal bool IsExcused { get; set; }

        /// <summary>A global service has a slot for each node.</summary>
        internal string SlotKey => Slot == 0 ? $"{Service}.{Node}" : $"{Service}.{Slot}";

        public override string ToString() => $"task {SlotKey}.{Id} (revision {Revision}, node {Node})";
    }
}
