using Orchestrator.Manager.Backups.Api;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.Joining;

/// <summary>Decides how this host becomes the first manager of a cluster that continues from a backup.</summary>
internal static class SwarmRestorePlan
{
    /// <param name="bootstrapHost">This host. Its new id counts only if it takes no former manager's place.</param>
    /// <exception cref="ApiException">Every problem of the request.</exception>
    internal static SwarmInitPlan Make(SwarmRestoreRequest request, ClusterState backup, BootstrapHost bootstrapHost)
    {
        var (fresh, description, addresses, member) = bootstrapHost;
        var problems = new List<Problem>();
        var endpoints = ClusterEndpoints.Read(request.ListenAddr, request.AdvertiseAddr, addresses, usual: null, problems);
        var dataPath = ClusterEndpoints.ReadDataPath(request.DataPathAddr, addresses, problems);
        if (problems.Count > 0 || endpoints is null)
            throw new ApiException(400, string.Join("; ", problems), problems);
        var former = RestorePlan.Former(backup, endpoints.Advertised, description.Hostname) ?? new Node { Id = fresh };
        var self = former with
        {
            Spec = former.Spec with { Role = NodeRole.Manager },
            Description = description,
            Status = new() { State = NodeState.Unknown, Addr = endpoints.Address },
            ManagerStatus = new() { Addr = endpoints.Advertised, Member = member },
            ClusterAddr = endpoints.Advertised,
            DataPathAddr = dataPath.Length == 0 ? null : dataPath,
        };
        return new(backup.Swarm!, self, endpoints with { DataPath = dataPath });
    }

    /// <summary>The response, with the facts that the operator needs next.</summary>
    internal static SwarmRestoreReply Reply(BackupHeader header, ClusterState backup, Node self) => new()
    {
        NodeId = self.Id.Value,
        Created = header.Created,
        Replaces = backup.Nodes.GetValueOrDefault(self.Id) is { } former ? Name(former) : "",
        Services = backup.Services.Count,
        Secrets = backup.Secrets.Count,
        Configs = backup.Configs.Count,
        Networks = backup.Networks.Count,
        Addr = self.ManagerStatus!.Addr,
        Workers = backup.Nodes.Values.Count(n => n.ManagerStatus is null && n.Id != self.Id),
        Volumes = [.. backup.Volumes.Values.Where(v => v.Policy.Backup is not null).Select(v => v.Name)],
        Dumps = [.. backup.Volumes.Values.Where(v => v.Policy.Backup?.Dump is not null).Select(v => v.Name)],
        RestoredWith = BackupQuery.ListRestoredWith(backup),
        Stacks = BackupQuery.ListStacks(backup),
        Lost = [.. backup.Nodes.Values.Where(n => n.ManagerStatus is not null && n.Id != self.Id).Select(Name)],
        Users = UserAccess.ListNames(backup),
    };

    private static string Name(Node node) => node.Description?.Hostname ?? node.Id.Value;
}
