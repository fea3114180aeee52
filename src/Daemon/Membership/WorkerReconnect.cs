using System.Security.Cryptography.X509Certificates;
using Orchestrator.Daemon.Joining;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Membership;

/// <summary>
/// Reconnects a worker whose managers all have new addresses, as after a restore on new hosts. The node keeps its certificate, and its
/// containers keep running. Other nodes and managers cannot move it to another swarm this way, because both sides check certificates of the
/// swarm's CA.
/// </summary>
internal static class WorkerReconnect
{
    /// <summary>
    /// Returns whether a join request is meant to reconnect the node: it is a worker without a session, and the request has no token or one
    /// of the same swarm.
    /// </summary>
    internal static bool IsRequested(ActiveNode member, SwarmJoinRequest request) =>
        member is { Ready: true, Identity.Current.Worker: true, Managers.Dispatcher.Leader: null }
            && IsOwn(request.JoinToken, member.Credentials.Current.Roots);

    /// <exception cref="ApiException">An address is not valid, or no manager accepted the node in time.</exception>
    internal static async Task ReconnectAsync(
        ActiveNode member, SwarmJoinRequest request, TimeSpan timeout, TimeProvider time, CancellationToken stop)
    {
        var former = member.Managers.Known;
        var named = SwarmJoinPlan.ReadRemotes(request, out var problems).Select(r => new ManagerPeer { Address = r.Text }).ToList();
        if (problems.Count > 0)
            throw new ApiException(400, string.Join("; ", problems), problems);
        using var deadline = new Deadline(timeout, time, stop);
        try
        {
            await member.FindManagersAsync([.. named, .. former.ExceptBy(named.Select(n => n.Address), f => f.Address)], deadline.Token);
        }
        catch (OperationCanceledException)
        {
            member.Managers.Dispatcher.SetManagers(former);
            stop.ThrowIfCancellationRequested();
            throw new ApiException(503, $"this worker still belongs to its swarm, but no manager at {string.Join(", ", named.Select(n => n.Address))} has accepted it in {timeout.TotalSeconds:0} s. If the swarm no longer knows this node, run \"orch swarm leave --force\" here and join again with a token");
        }
    }

    private static bool IsOwn(string? token, X509Certificate2Collection roots) =>
        string.IsNullOrEmpty(token)
            || (JoinToken.TryParse(token, out var read) && roots.Any(root => JoinToken.Digest(root) == read.RootDigest));
}
