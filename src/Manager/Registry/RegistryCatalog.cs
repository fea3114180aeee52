using System.Collections.Immutable;
using System.Security.Cryptography;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Manager.Registry;

/// <summary>The catalog of the cluster's registry: its repositories, tags and manifests, which every manager serves to nodes.</summary>
internal sealed class RegistryCatalog(ICluster cluster, TimeProvider time) : IRegistryCatalog
{
    /// <summary>The lifetime of a port's certificate. Nodes ask for the next one after half of it.</summary>
    private static readonly TimeSpan Validity = TimeSpan.FromDays(30);

    private volatile ContentList? content;

    public async Task<ManifestReply> FindAsync(ManifestQuery query, CancellationToken stop) =>
        (await NewestAsync(stop)).Repositories.GetValueOrDefault(query.Repository) is not { } found
        ? new()
        : query.Referrers
            ? new() { Manifests = [.. found.Manifests.Values.Where(m => m.Subject == query.Reference)] }
            : new() { Manifests = found.Find(query.Reference) is { } manifest ? [manifest] : [] };

    public async Task<BlobReply> BlobsAsync(BlobQuery query, CancellationToken stop)
    {
        if ((await NewestAsync(stop)).Repositories.GetValueOrDefault(query.Repository) is not { } found)
            return new();
        var wanted = query.Digests.ToHashSet(StringComparer.Ordinal);
        return new() { Blobs = [.. found.Manifests.Values.SelectMany(RegistryContent.Blobs).Where(b => wanted.Remove(b.Digest))] };
    }

    public async Task<NameReply> NamesAsync(NameQuery query, CancellationToken stop) => NamesPlan.Page(await NewestAsync(stop), query);

    public Task<ManifestChange> PutAsync(ManifestPut put, CancellationToken stop) =>
        ChangeAsync(put, new PutManifest(put.Repository, put.Manifest) { At = time.GetUtcNow(), Tags = put.Tags }, stop);

    public Task<ManifestChange> RemoveAsync(ManifestRemove remove, CancellationToken stop) =>
        ChangeAsync(remove, new RemoveManifest(remove.Repository, remove.Reference) { At = time.GetUtcNow() }, stop);

    public async Task<ContentReply> ContentAsync(ContentQuery query, CancellationToken stop)
    {
        var state = await FreshAsync(stop);
        // Managers agree on the state at an index, so the index at which a list was made identifies it everywhere.
        var list = content;
        if (list is null || !ReferenceEquals(list.Repositories, state.Repositories))
            content = list = new(state.Index, state.Repositories, RegistryContent.Blobs(state));
        return list.Version == query.Version ? new() { Version = list.Version } : new() { Version = list.Version, Blobs = list.Blobs };
    }

    public async Task<PortCertificateReply> CertifyAsync(PortCertificateRequest request, PeerIdentity peer, CancellationToken stop)
    {
        var state = await FreshAsync(stop);
        if (!state.Nodes.TryGetValue(peer.NodeId, out var node) || state.Registry?.Spec is not { } spec
            || state.Security is not { } security)
            throw new RpcException(RpcStatus.FailedPrecondition, $"node {peer.NodeId} does not serve the cluster's registry");
        try
        {
            using var certificate = security.Authority()
                .IssueServer(request.Csr, [.. RegistryHosts.For(node), .. RegistryHosts.Own, .. spec.Names], time.GetUtcNow(), Validity);
            return new()
            {
                CertificatePem = certificate.ExportCertificatePem() + "\n"
                    + (security.Rotation is { } rotation ? rotation.CrossSignedPem + "\n" : ""),
            };
        }
        catch (CryptographicException damaged)
        {
            throw new RpcException(
                RpcStatus.InvalidArgument, $"the certificate signing request cannot be used: {damaged.Message}", damaged);
        }
    }

    private async Task<ManifestChange> ChangeAsync(ManifestRequest request, Command command, CancellationToken stop)
    {
        var state = await FreshAsync(stop);
        var rights = RegistryRights.Check(state, request, command.At);
        if (rights.Refusal is not null)
            return new() { Refusal = rights.Refusal, IsDenied = true };
        var address = AddressText.TryRead(request.Address, out var client) ? client.ToString()
            : request.Caller is { } node ? state.Nodes.GetValueOrDefault(node)?.Status.Addr
            : null;
        try
        {
            var outcome = await cluster.ProposeAsync(command with { By = rights.By, ClientAddress = address }, stop);
            return new() { Refusal = outcome.Refusal?.Message, NotFound = outcome.Refusal?.Kind == RefusalKind.NotFound };
        }
        catch (ClusterUnavailableException without)
        {
            throw new RpcException(RpcStatus.Unavailable, without.Message, without);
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

    private async Task<ClusterState> NewestAsync(CancellationToken stop)
    {
        try
        {
            return await cluster.FreshAsync(stop);
        }
        catch (ClusterUnavailableException)
        {
            return cluster.Current; // pulls go on without a leader
        }
    }

    private sealed record ContentList(
        ulong Version, ImmutableSortedDictionary<string, Repository> Repositories, IReadOnlyList<RegistryBlob> Blobs);
}
