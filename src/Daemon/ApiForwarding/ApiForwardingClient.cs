using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>This member's client for the engines of other nodes.</summary>
internal sealed class ApiForwardingClient(CredentialHolder credentials, TimeProvider time, CancellationToken stopping)
{
    internal NodeLinks Links { get; } = new(credentials, time);

    internal RemoteEngineClient Engine => field ??= new(Links);

    /// <summary>Cancelled when this node leaves its cluster or the daemon stops.</summary>
    internal CancellationToken Stopping => stopping;
}
