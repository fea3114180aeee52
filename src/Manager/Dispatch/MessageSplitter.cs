using System.Runtime.CompilerServices;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Divides a message to a node into parts of a limited size, numbered from the message's own number.</summary>
internal sealed class MessageSplitter
{
    /// <summary>An older node needs all its tasks in one message. This leaves space for its tables below the transport's 64 MiB.</summary>
    internal const int MaxCompleteBytes = 48 << 20;

    /// <summary>A generous size of a task without its spec.</summary>
    private const int TaskBytes = 1500;

    /// <summary>The sizes of specs and of services' labels. Tasks share these, so each is measured once.</summary>
    private readonly ConditionalWeakTable<object, StrongBox<int>> sizes = [];

    /// <summary>For a node that joins the parts with an <see cref="AssignmentAssembler"/>.</summary>
    internal List<Assignments> Split(Assignments message, ClusterState state)
    {
        var parts = new MessageParts(message);
        message = SplitPayloads(message, parts);
        message = message with { Tasks = parts.Split(message.Tasks, t => Bytes(t, state), some => parts.Empty with { Tasks = some }) };
        foreach (var table in TableCodec.All)
            message = table.Split(message, parts);
        return parts.EndWith(message);
    }

    /// <summary>
    /// An older node reads no tasks in partial messages, so further tasks follow in messages of their own. It removes the tasks that a
    /// complete message lacks: if they cannot all be in it, those that it has begun go first, and the small ones before the large.
    /// </summary>
    internal List<Assignments> SplitForOlderNode(Assignments message, ClusterState state)
    {
        var (parts, max) = (new MessageParts(message), message.Complete ? MaxCompleteBytes : MessageParts.MaxBytes);
        message = SplitPayloads(message, parts);
        if (message.Tasks.Sum(task => Bytes(task, state)) <= max)
            return parts.EndWith(message);
        var tasks = message.Tasks.OrderBy(t => t.Task.Status.State.IsTerminal()).ThenBy(t => t.Task.Status.State == TaskState.Assigned)
            .ThenBy(t => Bytes(t, state)).ToList();
        var first = SortedLists.Chunk(tasks, task => Bytes(task, state), max)[0];
        message = message with { Tasks = first };
        foreach (var some in SortedLists.Chunk(tasks.Skip(first.Count), task => Bytes(task, state), MessageParts.MaxBytes))
        {
            parts.List.Add(message);
            message = parts.Empty with { Partial = false, Tasks = some };
        }

        return parts.EndWith(message);
    }

    private static Assignments SplitPayloads(Assignments message, MessageParts parts) => message with
    {
        Secrets = parts.Split(message.Secrets, p => MessageParts.EntryBytes + p.Data.Length, some => parts.Empty with { Secrets = some }),
        Configs = parts.Split(message.Configs, p => MessageParts.EntryBytes + p.Data.Length, some => parts.Empty with { Configs = some }),
    };

    private long Bytes(TaskAssignment assignment, ClusterState state) =>
        TaskBytes + sizes.GetValue(assignment.Task.Spec, spec => new(ModelJson.Write((TaskSpec)spec).Length)).Value
        + (assignment.StoredValues?.Sum(variable => (long)variable.Length) ?? 0)
        + (assignment.ServiceLabels.Count == 0 ? 0L : sizes.GetValue(state.Services[assignment.Task.ServiceId].Spec, LabelBytes).Value);

    private static StrongBox<int> LabelBytes(object spec) =>
        new(ModelJson.Write((ServiceSpec)spec with { TaskTemplate = new() }).Length);
}
