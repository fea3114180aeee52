namespace Orchestrator.Shared.Rpc;

/// <summary>The callers that a method allows. Checked before the handler runs and, in streams, at every message.</summary>
public enum RpcAccess
{
    /// <summary>Any client, even without a certificate. Such a method asks for another proof, or returns only public information.</summary>
    Anyone,

    /// <summary>
    /// A node of this cluster. <see cref="RpcServerCall.Peer"/> says which one; the handler checks what that node may see or change.
    /// </summary>
    Node,

    /// <summary>A node that is a manager by its certificate and by the cluster's state.</summary>
    Manager,
}
