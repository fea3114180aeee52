using System.Runtime.CompilerServices;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Divides a message to a node into parts of a limited size, numbered from the message's own number.</summary>
internal sealed class MessageSplitter
{
    /// <summary>A generous size of a task without its spec.</summary>
    private const int TaskBytes = 1500;

    /// <summary>The sizes of specs and of services' labels. Tasks share these, so each is measured once.</summary>
    private readonly ConditionalWeakTable<object, StrongBox<int>> sizes = [];

    /// <summary>The node joins the parts with an <see cref="AssignmentAssembler"/>.</summary>
    internal List<Assignments> Split(Assignments message, ClusterState state)
    {
        var parts = new MessageParts(message);
        message = SplitPayloads(message, parts);
        message = message with { Tasks = parts.Split(message.Tasks, t => Bytes(t, state), some => parts.Empty with { Tasks = some }) };
        foreach (var table in TableCodec.All)
            message = table.Split(message, parts);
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
