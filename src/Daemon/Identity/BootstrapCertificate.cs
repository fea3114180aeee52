using System.Security.Cryptography;
using Orchestrator.Manager;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Identity;

/// <summary>The certificate of a cluster's first node, which this node signs itself because no other manager exists.</summary>
internal static class BootstrapCertificate
{
    /// <summary>Makes the secrets of a new cluster: its CA and its join tokens.</summary>
    internal static ClusterSecurity NewSecurity(DateTimeOffset now) =>
        ClusterSecurity.Begin(CertificateAuthority.Create(now), RandomNumberGenerator.GetBytes(34));

    internal static NodeCredentials Issue(ClusterSecurity security, NodeIdentity identity, TimeSpan validity, DateTimeOffset now)
    {
        using var request = SigningRequest.Create();
        using var certificate = security.Authority()
            .Issue(request.Der, new(identity.NodeId, NodeRole.Manager, identity.ClusterId), now, validity);
        return NodeCredentials.Take(certificate.ExportCertificatePem() + "\n", security.TrustedRootsPem, request.Key, now);
    }

    /// <summary>
    /// For a manager without a certificate: its cluster was created before nodes had certificates, and this is its only node. Starts the
    /// manager for a moment, and adds a CA to the cluster's state if there is none.
    /// </summary>
    internal static async Task<NodeCredentials> AddAsync(ManagerOptions options, NodeIdentity identity, CancellationToken stop)
    {
        var now = options.Time.GetUtcNow();
        await using var manager = new ManagerHost(options);
        await manager.StartAsync(stop);
        if (manager.Cluster.Current.Security is not { } security)
        {
            security = NewSecurity(now);
            var outcome = await manager.Cluster.ProposeAsync(new SetSecurity(0, security) { At = now }, stop);
            if (outcome.Refusal is { } refusal)
                throw new DaemonException($"the cluster's CA could not be created: {refusal.Message}");
        }

        return Issue(
            security, identity, manager.Cluster.Current.Swarm?.Spec.CaConfig.NodeCertExpiry ?? CertificateAuthority.DefaultValidity, now);
    }
}
