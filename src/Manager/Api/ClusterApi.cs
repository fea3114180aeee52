using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Api;

/// <summary>Adds the digest that an image's name leads to now; null: it is not known.</summary>
public delegate Task<string?> PinImage(string image, RegistryAuth credentials, CancellationToken stop);

/// <summary>The host's services that the cluster half of the API needs.</summary>
public sealed record ClusterApiHost(IHostNetworks Networks, PinImage Pin);

/// <summary>The cluster half of the Engine API.</summary>
public static class ClusterApi
{
    /// <summary>Maps all of its routes. Those that need a manager return 503 while none runs on this node.</summary>
    public static void Map(ApiRouter router, ISwarmNode node, ClusterApiHost at, TimeProvider time, ILoggerFactory logs)
    {
        var (host, pin) = at;
        var door = new ClusterDoor(node, time);
        router.MapFault(ClusterDoor.Translate);
        new SwarmApi(node, door).Map(router);
        new BackupApi(node, door).Map(router);
        new HealthApi(node, door).Map(router);
        var routes = new ClusterRoutes(router, door);
        new NodeApi(door).Map(routes);
        new ServiceApi(door, pin).Map(routes);
        var logged = new LoggedTasks();
        new LogApi(door, logged, time, logs.CreateLogger("Orchestrator.Manager.Api.LogApi")).Map(routes);
        new TaskApi(door, logged).Map(routes);
        new NetworkApi(door, host).Map(new ClusterRoutes(router, door, orStale: true));
        new PayloadApi(door).Map(routes);
        new StackApi(door, host).Map(routes);
        new WatchApi(door, time).Map(routes);
        new AuditApi(door).Map(router);
        new RegistryApi(door).Map(routes);
    }
}
