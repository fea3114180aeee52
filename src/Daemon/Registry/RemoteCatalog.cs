using Orchestrator.Daemon.Roles;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Registry;

/// <summary>Client of the catalog of the cluster's registry: a member calls it on any of its managers.</summary>
internal sealed class RemoteCatalog(LocalManager own, ManagerLinks managers) : IRegistryCatalog, IDisposable
{
    // One push or pull asks often.
    private readonly ManagerFailoverClient<IRegistryCatalog> any =
        new(own, managers, manager => manager.Registry, RegistryRpc.Client, keep: true);

    public Task<ManifestReply> FindAsync(ManifestQuery query, CancellationToken stop) => any.AskAsync(b => b.FindAsync(query, stop), stop);

    public Task<BlobReply> BlobsAsync(BlobQuery query, CancellationToken stop) => any.AskAsync(b => b.BlobsAsync(query, stop), stop);

    public Task<NameReply> NamesAsync(NameQuery query, CancellationToken stop) => any.AskAsync(b => b.NamesAsync(query, stop), stop);

    public Task<ManifestChange> PutAsync(ManifestPut put, CancellationToken stop) => any.AskAsync(b => b.PutAsync(put, stop), stop);

    public Task<ManifestChange> RemoveAsync(ManifestRemove remove, CancellationToken stop) =>
        any.AskAsync(b => b.RemoveAsync(remove, stop), stop);

    public Task<ContentReply> ContentAsync(ContentQuery query, CancellationToken stop) =>
        any.AskAsync(b => b.ContentAsync(query, stop), stop);

    public Task<PortCertificateReply> CertifyAsync(PortCertificateRequest request, PeerIdentity peer, CancellationToken stop) =>
        any.AskAsync(b => b.CertifyAsync(request, peer, stop), stop);

    public void Dispose() => any.Dispose();
}
