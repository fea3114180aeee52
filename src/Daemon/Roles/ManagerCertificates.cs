using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Roles;

/// <summary>Client of the cluster's CA: a member calls it on any of its managers.</summary>
internal sealed class ManagerCertificates(LocalManager own, ManagerLinks managers) : ICertificates, IDisposable
{
    // A new certificate is confirmed over a connection that uses it, so each call opens its own.
    private readonly ManagerFailoverClient<ICertificates> any = new(
        own, managers, manager => manager.Certificates, CertificatesRpc.Client, keep: false);

    public Task<RootReply> RootAsync(CancellationToken stop) => any.AskAsync(c => c.RootAsync(stop), stop);

    public Task<IssueReply> IssueAsync(IssueRequest request, CancellationToken stop) =>
        any.AskAsync(c => c.IssueAsync(request, stop), stop);

    public Task<IssueReply> RenewAsync(RenewRequest request, PeerIdentity peer, CancellationToken stop) =>
        any.AskAsync(c => c.RenewAsync(request, peer, stop), stop);

    public Task<ConfirmReply> ConfirmAsync(ConfirmRequest request, PeerIdentity peer, CancellationToken stop) =>
        any.AskAsync(c => c.ConfirmAsync(request, peer, stop), stop);

    public void Dispose() => any.Dispose();
}
