using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Daemon.Api;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Daemon.Floating;
using Orchestrator.Daemon.Metrics;
using Orchestrator.Daemon.Routes;
using Orchestrator.Daemon.Tracing;
using Orchestrator.Daemon.Usage;
using Orchestrator.Daemon.Usage.History;
using Orchestrator.Daemon.Volumes;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Volumes.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Worker.Engine.Api;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>The API routes of this version, as the lines of <c>routes.txt</c>.</summary>
internal static class RouteList
{
    /// <summary>Lines such as <c>GET /containers/{name}/json</c>. No client sees a placeholder's name, so all have the same.</summary>
    internal static IEnumerable<string> Routes() => All().Select(Describe);

    internal static string Describe(ApiRoute route) => $"{route.Method} /{string.Join('/', route.Template.Select(Segment))}";

    internal static IEnumerable<ApiRoute> All()
    {
        var field = typeof(ApiRouter).GetFields(BindingFlags.NonPublic | BindingFlags.Instance)
            .Single(candidate => candidate.FieldType.IsAssignableTo(typeof(IEnumerable<ApiRoute>)));
        return (IEnumerable<ApiRoute>)field.GetValue(CreateRouter())!;
    }

    private static string Segment(string segment) => segment switch
    {
        ['{', .., '*', '}'] => "{name*}",
        ['{', ..] => "{name}",
        _ => segment,
    };

    /// <summary>Maps what the daemon maps. No handler runs, so none needs its dependencies.</summary>
    private static ApiRouter CreateRouter()
    {
        var time = TimeProvider.System;
        var router = new ApiRouter("", time, NullLogger<ApiRouter>.Instance);
        EngineApi.Map(router, new EngineDependencies
        {
            Containers = null!, Images = null!, Volumes = null!, Networks = null!, Plugins = null!, Events = null!, BuildRunner = null!,
            Builds = null!, Swarm = null!, Id = "", DataRoot = "", ExecRoot = "", Version = "",
        });
        ClusterApi.Map(router, null!, new(null!, null!), time, NullLoggerFactory.Instance);
        new ClusterVolumeApi(null!, time).Map(router);
        new NodeEntryApi(null!, time).Map(router);
        new ServiceEntryApi(null!, null!, null!, time).Map(router);
        new StorageApi(null!, null!, time).Map(router);
        new VolumeRemovalApi(null!, null!, null!, null!, time).Map(router);
        new StackPathApi(null!, null!, null!, time).Map(router);
        StackPathApi.MapNode(router, null!);
        new ImageLookupApi(null!, null!, null!, time).Map(router);
        ImageLookupApi.MapNode(router, null!);
        new FloatingProbeApi(null!, time).MapNode(router);
        new SnapshotApi(null!, null!).Map(router);
        new SwarmSnapshotApi(null!, null!, null!, time).Map(router);
        new NetworkTraceApi(null!, null!, time).Map(router);
        new ProxyApi(null!, time).Map(router);
        new RouteTrafficApi(null!, null!, time).Map(router);
        new UsageApi(null!, null!, time).Map(router);
        new UsageHistoryApi(null!, null!, time).Map(router);
        new ClusterPruneApi(null!, null!, time).Map(router);
        new RegistryNodesApi(null!, time).Map(router);
        new MonitoringRoutes(null!, null!).Map(router);
        return router;
    }
}
