using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.State.Apply;

/// <summary>Applies the commands that attach containers to networks and give them addresses.</summary>
internal static class AttachmentSteps
{
    internal static void Attach(Draft draft, AttachContainers command)
    {
        foreach (var key in command.Gone)
            draft.Remove(StoredKinds.Attachments, key);
        if (!draft.Nodes.ContainsKey(command.NodeId))
            return;
        foreach (var container in command.Containers)
        {
            // A container keeps its address, unless it reports another one.
            var given = draft.Attachments.GetValueOrDefault(Attachment.KeyOf(command.NodeId, container))?.Given ?? Attachment.Waits;
            var keeps = given.Problem is null && container.Accepts(given);
            draft.Put(StoredKinds.Attachments, new Attachment(command.NodeId, container, keeps ? given : Attachment.Waits));
        }
    }

    internal static void Address(Draft draft, AddressContainers command)
    {
        foreach (var plan in command.Containers)
        {
            if (draft.Attachments.TryGetValue(plan.Key, out var attachment) && attachment.IsWaiting)
                draft.Put(StoredKinds.Attachments, attachment with { Given = plan.Given });
        }
    }

    internal static void DetachAll(Draft draft, NodeId node)
    {
        foreach (var attachment in draft.Attachments.Values.Where(a => a.NodeId == node).ToList())
            draft.Remove(StoredKinds.Attachments, attachment.Key);
    }
}
