using Microsoft.Extensions.Logging;
using Orchestrator.Manager.Backups.Api;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Manager.Routes.Api;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Manager.Volumes.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary>Returns the digest that an image's tag leads to now; null: it is not known.</summary>
public delegate Task<ResolvedTag?> PinImage(string image, RegistryAuth credentials, CancellationToken stop);

/// <summary>Returns one report for each of the nodes, in their order.</summary>
public delegate Task<IReadOnlyList<PathReport>> AskNodes(IReadOnlyList<Node> nodes, PathQuery query, CancellationToken stop);

/// <summary>Returns the snapshots of a volume, oldest first.</summary>
/// <exception cref="ApiException">The repository cannot be read; 404: it does not exist.</exception>
public delegate Task<IReadOnlyList<BackupSnapshot>> ListSnapshots(ClusterState state, BackupQuery query, CancellationToken stop);

/// <summary>The host's services that the cluster half of the API needs.</summary>
public sealed record ClusterApiHost(IHostNetworks Networks, PinImage Pin)
{
    /// <summary>Null: plans go by the records alone.</summary>
    public AskNodes? AskNodes { get; init; }

    public LookUpDigest LookUpDigest { get; init; } = OutdatedFinder.LookUpNothingAsync;

    /// <summary>Null: no deploy can fill volumes.</summary>
    public ListSnapshots? ListSnapshots { get; init; }

    /// <summary>Null: a watch can only be created as a config.</summary>
    public BranchReader? Branches { get; init; }

    /// <summary>Null: a floating address is not looked for on the LAN.</summary>
    public ProbeFloatingAddress? ProbeFloatingAddress { get; init; }
}

/// <summary>The Engine API's routes for the cluster, as opposed to those for one host.</summary>
public static class ClusterApi
{
    /// <summary>Maps all of its routes. Those that need a manager return 503 while none runs on this node.</summary>
    public static void Map(ApiRouter router, ISwarmNode node, ClusterApiHost at, TimeProvider time, ILoggerFactory logs)
    {
        var (host, pin) = at;
        var access = new ClusterAccess(node, time) { AskNodes = at.AskNodes, ListSnapshots = at.ListSnapshots };
        router.MapFault(access.Translate);
        new SwarmApi(node, access) { Probe = at.ProbeFloatingAddress }.Map(router);
        new BackupApi(node, access).Map(router);
        new HealthApi(node, access).Map(router);
        var routes = new ClusterRoutes(router, access);
        var deploys = new ClusterRoutes(router, access) { Around = (request, run) => LocalNetworkRefusal.RunAsync(host, request, run) };
        new NodeApi(access).Map(routes);
        new ServiceApi(access, pin).Map(deploys);
        var logged = new LoggedTasks();
        new LogApi(access, logged, time, logs.CreateLogger("Orchestrator.Manager.Api.LogApi")).Map(routes);
        new TaskApi(access, logged).Map(routes);
        new NetworkApi(access, host).Map(new ClusterRoutes(router, access, orStale: true));
        new PayloadApi(access).Map(routes);
        new StackApi(access).Map(deploys);
        new StackDeployApi(access, host, pin).Map(deploys);
        new StackEnvApi(access).Map(routes);
        new BranchWatchApi(access, at.Branches).Map(routes);
        new MaintenanceApi(access).Map(routes);
        new StackStopApi(access).Map(routes);
        new DeployApi(access).Map(routes);
        new HistoryApi(access).Map(routes);
        new OwnedVolumeApi(access).Map(routes);
        var plans = new PlanGate(time);
        new RebalanceApi(access, plans).Map(routes);
        new WhatIfApi(access, plans, time).Map(routes);
        new RouteApi(access).Map(routes);
        new AlertApi(access, new(time) { FindSecret = name => access.State.SecretData(name) }).Map(routes);
        new OutdatedApi(access, new(at.LookUpDigest, time)).Map(routes);
        new ProblemApi(node, access, time).Map(router, routes);
        new WatchApi(access, time).Map(routes);
        new AuditApi(access).Map(router);
        new RegistryApi(access).Map(routes);
        new UserApi(node, access).Map(router);
    }
}
