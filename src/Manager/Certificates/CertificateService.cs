using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Encryption;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Manager.Certificates;

/// <summary>
/// The cluster's CA as one manager serves it. Every manager has the CA's key and responds alike; what it changes goes through the log.
/// </summary>
internal sealed class CertificateService(ICluster cluster, TimeProvider time, ILogger log) : ICertificates
{
    public Task<RootReply> RootAsync(CancellationToken stop) =>
        Task.FromResult(new RootReply { RootsPem = Security(cluster.Current).TrustedRootsPem });

    public async Task<IssueReply> IssueAsync(IssueRequest request, CancellationToken stop)
    {
        // Reads the newest state first, so that every manager refuses a token from the moment that it was rotated.
        var state = await FreshAsync(stop);
        var role = Admit(Security(state), request);
        var node = Named(request.Csr);
        if (!state.Nodes.ContainsKey(node))
            await JoinAsync(node, role, request, stop);
        return Certify(cluster.Current, node, request.Csr);
    }

    public async Task<IssueReply> RenewAsync(RenewRequest request, PeerIdentity peer, CancellationToken stop) =>
        Certify(await FreshAsync(stop), peer.NodeId, request.Csr);

    public async Task<ConfirmReply> ConfirmAsync(ConfirmRequest request, PeerIdentity peer, CancellationToken stop)
    {
        if (peer.Issuer is not { } issuer)
            throw new RpcException(
                RpcStatus.FailedPrecondition, "a node can confirm its certificate only over a connection that uses this certificate");
        var state = await FreshAsync(stop);
        var roots = Security(state).TrustedRootsPem;
        var tls = new TlsInfo
        {
            TrustRoot = Same(request.RootsPem, roots) ? roots : request.RootsPem,
            CertIssuerSubject = issuer.Subject,
            CertIssuerPublicKey = issuer.PublicKey,
        };
        if (state.Nodes.TryGetValue(peer.NodeId, out var node) && node.Description?.TlsInfo != tls)
            await ProposeAsync(new ConfirmNodeTls(peer.NodeId, tls) { At = time.GetUtcNow() }, stop);
        return new();
    }

    private static ClusterSecurity Security(ClusterState state) =>
        state.Security ?? throw new RpcException(RpcStatus.Unavailable, "this cluster's CA is still being created: try again");

    private static NodeRole Admit(ClusterSecurity security, IssueRequest request)
    {
        if (!JoinToken.TryParse(request.Token, out var token))
            throw new RpcException(RpcStatus.InvalidArgument, "invalid join token: expected the form SWMTKN-1-DIGEST-SECRET");
        if (security.Admits(token) is not { } role)
        {
            throw new RpcException(
                RpcStatus.Unauthenticated,
                "the join token is not valid: it was rotated, or it belongs to another cluster. A valid join token is necessary: "
                + "run \"orch swarm join-token worker\" or \"orch swarm join-token manager\" on a manager to see the valid one");
        }

        return role == NodeRole.Manager && request.Address.Length == 0
            ? throw new RpcException(
                RpcStatus.InvalidArgument, "the request has no address: a manager needs one at which the other managers can reach it")
            : role;
    }

    /// <summary>Derives the node's id from its first key, so that a node that asks again after a lost response gets the same id.</summary>
    private static NodeId Named(byte[] signingRequest)
    {
        try
        {
            var key = CertificateRequest.LoadSigningRequest(signingRequest, HashAlgorithmName.SHA256).PublicKey
                .ExportSubjectPublicKeyInfo();
            return new(IdText.Cluster(SHA256.HashData(key)));
        }
        catch (CryptographicException damaged)
        {
            throw new RpcException(
                RpcStatus.InvalidArgument, $"the certificate signing request cannot be used: {damaged.Message}", damaged);
        }
    }

    /// <summary>The joining node repeats its request while the manager is unavailable.</summary>
    private async Task RequireEncryptionAsync(ClusterState state, Node joining, CancellationToken stop)
    {
        const string Reason = "traffic to this node would cross public addresses, so the cluster first encrypts it with WireGuard";
        const string Advice = "If the network is private all the same, run \"orch swarm update --encrypt=false\" on a manager";
        var need = JoinEncryptionPlan.Decide(state, joining);
        if (need == JoinEncryption.Settled)
            return;
        if (need == JoinEncryption.Needed && state.Swarm is { } swarm)
        {
            var encrypted = swarm.Spec with { WireGuard = new() { Enabled = true } };
            await ProposeAsync(new UpdateSwarm(swarm.Version.Index, encrypted) { At = time.GetUtcNow() }, stop);
        }

        throw JoinEncryptionPlan.FindFailure(state) is { } failure
            ? new RpcException(RpcStatus.FailedPrecondition, $"{Reason}, which fails on {failure}. {Advice}")
            : new RpcException(RpcStatus.Unavailable, $"{Reason}, and has not finished: see \"orch problems\". {Advice}");
    }

    private async Task JoinAsync(NodeId id, NodeRole role, IssueRequest request, CancellationToken stop)
    {
        var node = new Node
        {
            Id = id,
            Spec = new() { Role = role, Availability = request.Availability },
            Description = request.Description,
            Status = new() { Addr = AddressText.HostOf(request.Address) },
            ClusterAddr = request.Address.Length > 0 ? request.Address : null,
            ManagerStatus = role == NodeRole.Manager ? new() { Addr = request.Address } : null,
        };
        await RequireEncryptionAsync(cluster.Current, node with { DataPathAddr = request.DataAddress }, stop);
        await ProposeAsync(new JoinNode(node) { At = time.GetUtcNow(), RequestId = $"join-{id}" }, stop);
        log.NodeJoined(id.Value, role, request.Address);
    }

    /// <summary>
    /// The time at which to issue the node's certificate. Certificates from before a demotion are not valid, and the manager that recorded
    /// the demotion may have a faster clock. Then this is the time just after the demotion, so that a node that was promoted again gets a
    /// valid certificate.
    /// </summary>
    private DateTimeOffset Now(ClusterState state, NodeId id)
    {
        var now = time.GetUtcNow();
        return state.Revocations.TryGetValue(id, out var revocation) && revocation.At >= now
            ? revocation.At + TimeSpan.FromMilliseconds(1)
            : now;
    }

    private IssueReply Certify(ClusterState state, NodeId id, byte[] signingRequest)
    {
        if (!state.Nodes.TryGetValue(id, out var node))
            throw new RpcException(RpcStatus.PermissionDenied, RevocationCheck.Removed(id));
        var security = Security(state);
        var role = node.ManagerStatus is null ? NodeRole.Worker : NodeRole.Manager;
        try
        {
            using var certificate = security.Authority().Issue(
                signingRequest, new(id, role, state.Swarm!.Id), Now(state, id), state.Swarm.Spec.CaConfig.NodeCertExpiry);
            log.Issued(id.Value, role, new DateTimeOffset(certificate.NotAfter));
            return new()
            {
                NodeId = id,
                ClusterId = state.Swarm.Id,
                Role = role,
                CertificatePem = certificate.ExportCertificatePem() + "\n"
                    + (security.Rotation is { } rotation ? rotation.CrossSignedPem + "\n" : ""),
                RootsPem = security.TrustedRootsPem,
                Managers = ManagerPeers.From(state),
            };
        }
        catch (CryptographicException damaged)
        {
            throw new RpcException(
                RpcStatus.InvalidArgument, $"the certificate signing request cannot be used: {damaged.Message}", damaged);
        }
    }

    private async Task<ClusterState> FreshAsync(CancellationToken stop)
    {
        try
        {
            return await cluster.FreshAsync(stop);
        }
        catch (ClusterUnavailableException without)
        {
            throw new RpcException(RpcStatus.Unavailable, without.Message, without);
        }
    }

    private async Task ProposeAsync(Command command, CancellationToken stop)
    {
        try
        {
            if ((await cluster.ProposeAsync(command, stop)).Refusal is { } refusal)
                throw new RpcException(RpcStatus.FailedPrecondition, refusal.Message);
        }
        catch (ClusterUnavailableException without)
        {
            throw new RpcException(RpcStatus.Unavailable, without.Message, without);
        }
    }

    private static bool Same(string a, string b)
    {
        try
        {
            X509Certificate2Collection first = [], second = [];
            first.ImportFromPem(a);
            second.ImportFromPem(b);
            return first.Select(c => c.Thumbprint).SequenceEqual(second.Select(c => c.Thumbprint), StringComparer.Ordinal);
        }
        catch (CryptographicException)
        {
            return false; // stored as the node sent it
        }
    }
}
