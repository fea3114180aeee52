using System.Text.Json;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Collects the parts of a large command. Nothing else changes before the last entry, so it takes effect as a whole.</summary>
internal static class PartSteps
{
    internal static void Add(Draft draft, CommandPart part)
    {
        if (part.Number == 0)
            Discard(draft);
        if (part.Number == 0 || Holds(draft.CommandParts, part.CommandId, part.Number))
            draft.Put(StoredKinds.CommandParts, part);
        else
            RefuseIncomplete(draft);
    }

    internal static void Discard(Draft draft)
    {
        foreach (var number in draft.CommandParts.Keys)
            draft.Remove(StoredKinds.CommandParts, number);
    }

    /// <summary>The state without the parts, and the command that they make; null if the state does not have exactly these parts.</summary>
    /// <exception cref="JsonException">The parts are not a command.</exception>
    internal static (ClusterState State, Command Command)? Assemble(ClusterState state, ApplyParts last)
    {
        if (!Holds(state.CommandParts, last.CommandId, last.Count))
            return null;
        var json = GC.AllocateUninitializedArray<byte>(state.CommandParts.Values.Sum(part => part.Data.Length));
        var filled = 0;
        foreach (var part in state.CommandParts.Values)
        {
            part.Data.CopyTo(json, filled);
            filled += part.Data.Length;
        }

        var command = StateJson.Command.Read(json) ?? throw new JsonException("the parts hold no command");
        return (state with { CommandParts = BTreeMap<int, CommandPart>.Empty }, command with { Rules = last.Rules });
    }

    /// <summary>Another leader has replaced or discarded the earlier parts.</summary>
    internal static void RefuseIncomplete(Draft draft) =>
        draft.Refuse(RefusalKind.Conflict, "the leader changed while this change was being written. Nothing was changed: try again");

    private static bool Holds(BTreeMap<int, CommandPart> parts, string commandId, int count) =>
        parts.Count == count && parts.TryGetValue(0, out var first) && first.CommandId == commandId;
}
