using System.Net;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Client.Contexts;

/// <summary>The cluster of a context, as its last login found it.</summary>
/// <param name="NodeId">The node at the context's own address.</param>
/// <param name="Managers">The addresses <c>ssh://…</c> of the other managers, in the order in which to try them.</param>
/// <param name="IsHostAway">The context's own server is tried last.</param>
internal sealed record ContextCluster(string Id, string NodeId, IReadOnlyList<string> Managers, bool IsHostAway = false);

/// <summary>Decides to which of a cluster's managers a context logs in, and what it remembers afterwards.</summary>
/// <param name="Host">The context's own address.</param>
/// <param name="Cluster">Null until the context has reached a manager.</param>
internal sealed record ManagerLoginPlan(SshAddress Host, ContextCluster? Cluster)
{
    internal IReadOnlyList<SshAddress> Candidates
    {
        get
        {
            var others = (Cluster?.Managers ?? []).Where(url => url != Host.Url).Select(SshAddress.Parse).OfType<SshAddress>();
            return Cluster is { IsHostAway: true } ? [.. others, Host] : [Host, .. others];
        }
    }

    /// <summary>
    /// The context's own server may have started another cluster. Any other server has to be a manager of the remembered one.
    /// </summary>
    /// <param name="listing">Null for Docker's daemon, which does not say.</param>
    internal bool Accepts(SshAddress server, ManagerListing? listing) =>
        listing is null || Cluster is null || listing.ClusterId == Cluster.Id || (server.Url == Host.Url && listing.ClusterId.Length > 0);

    /// <summary>
    /// The context's address and cluster after a login. The address changes only when its node has left the cluster, because commands
    /// for one host, such as <c>swarm leave</c>, go there.
    /// </summary>
    /// <param name="hasHostFailed">The context's own server was tried first.</param>
    internal (string Url, ContextCluster? Cluster) Refresh(SshAddress used, ManagerListing? listing, bool hasHostFailed)
    {
        if (listing is not { ClusterId.Length: > 0 })
            return (Host.Url, Cluster);
        if (used.Url == Host.Url || !listing.HasNode || Cluster is null)
            return (used.Url, new(listing.ClusterId, listing.NodeId, ListOthers(used, listing, listing.NodeId)));
        var isBack = !hasHostFailed && listing.Managers.Any(manager => manager.NodeId == Cluster.NodeId && manager.IsReady);
        return (Host.Url, Cluster with { Managers = [used.Url, .. ListOthers(used, listing, Cluster.NodeId)], IsHostAway = !isBack });
    }

    /// <summary>
    /// A node's label names the ssh user that setup used. If the context has another user, every manager's address gets that user.
    /// </summary>
    private static List<string> ListOthers(SshAddress used, ManagerListing listing, string own)
    {
        var usedLabel = SshLabel.Read(listing.Managers.FirstOrDefault(manager => manager.NodeId == listing.NodeId)?.Login);
        var isOwnUser = used.User is not null && used.User != usedLabel?.User;
        return
        [
            .. listing.Managers.Where(manager => manager.NodeId != own && manager.NodeId != listing.NodeId)
                .OrderByDescending(manager => manager.IsReady).Select(Format).OfType<string>().Select(login => SshAddress.Scheme + login),
        ];

        string? Format(ListedManager manager)
        {
            if (SshLabel.Read(manager.Login) is { } label)
                return SshAddress.Format(isOwnUser ? used.User : label.User, label.Host, label.Port);
            return IPAddress.TryParse(manager.Address, out var address)
                ? SshAddress.Format(used.User, address.ToString(), used.Port)
                : null;
        }
    }
}
