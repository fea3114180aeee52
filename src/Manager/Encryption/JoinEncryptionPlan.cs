using Orchestrator.Manager.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Encryption;

internal enum JoinEncryption
{
    /// <summary>The node may join now.</summary>
    Settled,

    /// <summary>The cluster has to switch its encryption on first.</summary>
    Needed,

    /// <summary>The node has to wait until the encryption is in force.</summary>
    Pending,
}

/// <summary>Encrypts a cluster before a node joins it over a public address, unless its operator has said <c>--encrypt=false</c>.</summary>
internal static class JoinEncryptionPlan
{
    internal static JoinEncryption Decide(ClusterState state, Node joining)
    {
        if (!state.Nodes.Values.Prepend(joining).Any(AddressScope.HasPublicDataPath))
            return JoinEncryption.Settled;
        return state.Swarm switch
        {
            { Spec.WireGuard: null } => JoinEncryption.Needed,
            { Spec.WireGuard.Enabled: true, WireGuard: null or { Current: null } } => JoinEncryption.Pending,
            _ => JoinEncryption.Settled,
        };
    }

    /// <summary>The reason why a node cannot encrypt; null if no node reports one.</summary>
    internal static string? FindFailure(ClusterState state) => (
        from node in state.Nodes.Values
        from condition in node.Status.Conditions
        where condition.Type == ConditionTypes.EncryptionFailing
        select $"node {node.Description?.Hostname}: {condition.Message}").FirstOrDefault();
}
