using Orchestrator.Daemon.Identity;
using Orchestrator.Daemon.Joining;
using Orchestrator.Daemon.Roles;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Daemon.Membership;

/// <summary>Gets the first certificate of a node that joins, or of a manager whose cluster began without certificates.</summary>
internal static class FirstCredentials
{
    internal static async Task<JoinedNode> RequestAsync(SwarmParts parts, SwarmJoinPlan plan, TimeSpan timeout, CancellationToken stop)
    {
        using var key = SigningRequest.Create(); // the same key for all attempts, so that they create only one node
        var call = new JoinCall(
            async manager => await ClusterJoin.RunAsync(
                RpcConnects.Tcp(manager), plan.Token,
                new(key, plan.Endpoints.Advertised, plan.Availability, await parts.Worker.DescribeAsync())
                {
                    DataAddress = plan.Endpoints.DataPath is { Length: > 0 } dataPath ? dataPath : null,
                },
                parts.Time, stop),
            timeout, parts.Time);
        return await call.RunAsync(plan.Remotes, stop);
    }

    internal static async Task<NodeCredentials> AddAsync(SwarmParts parts, NodeFiles files, NodeIdentity identity, CancellationToken stop)
    {
        var options = parts.Options;
        var credentials = await BootstrapCertificate.AddAsync(
            new()
            {
                NodeId = identity.NodeId, Member = identity.Member, DataRoot = options.DataRoot, Journal = options.Journal,
                Logs = parts.Logs, Time = parts.Time,
            },
            identity,
            stop);
        files.Credentials.Write(credentials);
        return credentials;
    }
}
