namespace Orchestrator.Shared.Security;

/// <summary>Holds the node's current credentials, which every handshake reads. One writer, any number of readers.</summary>
public sealed class CredentialHolder(NodeCredentials first)
{
    private volatile NodeCredentials current = first;

    public NodeCredentials Current => current;

    /// <summary>Sets the credentials for new handshakes. Open connections are not affected.</summary>
    public void Replace(NodeCredentials next) => current = next;
}
