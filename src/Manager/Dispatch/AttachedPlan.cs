using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch;

/// <summary>Compares a node's list of its manually attached containers with the state.</summary>
internal static class AttachedPlan
{
    /// <summary>The command that brings the state up to date; null if it is.</summary>
    internal static AttachContainers? Change(ClusterState state, AttachRequest reported, DateTimeOffset now)
    {
        var changed = reported.Containers.Where(c => !IsKnown(state.Attachments.GetValueOrDefault(Attachment.KeyOf(reported.NodeId, c)), c))
            .ToList();
        var there = reported.Containers.Select(c => Attachment.KeyOf(reported.NodeId, c)).ToHashSet(StringComparer.Ordinal);
        var gone = OnNode(state, reported.NodeId).Select(a => a.Key).Where(key => !there.Contains(key)).ToList();
        return changed.Count + gone.Count == 0 ? null : new(reported.NodeId) { Containers = changed, Gone = gone, At = now };
    }

    /// <summary>The addresses for the node's containers; null while some of them still wait for theirs.</summary>
    internal static IReadOnlyList<AttachedAddress>? Addresses(ClusterState state, AttachRequest reported)
    {
        var given = reported.Containers.Select(c => state.Attachments.GetValueOrDefault(Attachment.KeyOf(reported.NodeId, c))).ToList();
        return given.Exists(a => a is { IsWaiting: true })
            ? null
            : [.. given.Select(a => a?.Given ?? new() { Problem = $"node {reported.NodeId} is no longer a member of this cluster" })];
    }

    /// <summary>Finds the network that a container is to be attached to: by id, by name, or by the unambiguous prefix of an id.</summary>
    internal static FindNetworkReply Find(ClusterState state, NodeId node, string reference)
    {
        var begun = state.Networks.Values.Where(n => reference.Length > 0 && n.Id.Value.StartsWith(reference, StringComparison.Ordinal))
            .ToList();
        var found = state.Networks.GetValueOrDefault(new(reference)) ?? state.Networks.Values.FirstOrDefault(n => n.Name == reference)
            ?? (begun is [var only] ? only : null);

        // A one-off command names its networks by their ids. Its permit is checked in full when it asks for an address.
        var hasPermit = OneOffPermit.OnNode(state, node).Any(permit => permit.Networks.Contains(new(reference)));
        return new()
        {
            Network = found,
            Problem = found is null ? null
                : Attachment.Refuse(state, found, hasPermit) ?? EncryptedNetworks.Refuse(state, node, found),
        };
    }

    /// <summary>The key of an attachment begins with its node.</summary>
    internal static IEnumerable<Attachment> OnNode(ClusterState state, NodeId node) =>
        state.Attachments.From($"{node}/").Select(a => a.Value).TakeWhile(a => a.NodeId == node);

    /// <summary>False for a container that was refused an address, so that it is tried again.</summary>
    private static bool IsKnown(Attachment? known, AttachedContainer container) =>
        known is { Given.Problem: null } && known.Container.IsKnownAs(container) && container.Accepts(known.Given);
}
