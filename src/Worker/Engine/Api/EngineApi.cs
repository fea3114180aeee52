using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Network;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>The engine's part of the Engine API: this host's containers, images, events and facts.</summary>
public static class EngineApi
{
    public static void Map(ApiRouter router, EngineDependencies parts)
    {
        router.MapFault(Translate);
        new SystemApi(parts).Map(router);
        new PluginApi(parts).Map(router);
        new EventApi(parts).Map(router);
        new ContainerApi(parts).Map(router);
        new ExecApi(parts).Map(router);
        new AttachApi(parts).Map(router);
        new LimitApi(parts).Map(router);
        new ImageApi(parts).Map(router);
        new ImageArchiveApi(parts).Map(router);
        new DistributionApi(parts).Map(router);
        new BuildApi(parts).Map(router);
        new VolumeApi(parts).Map(router);
        new VolumeFileApi(parts.Volumes).Map(router);
        new HostNetworkPruneApi(parts).Map(router);
        new FileApi(parts).Map(router);
        new DiskUsageApi(parts).Map(router);
    }

    /// <summary>Maps errors of containers, networks and images to HTTP status codes.</summary>
    internal static ApiException? Translate(Exception failure) => failure switch
    {
        ContainerNotFoundException => new(404, failure.Message, inner: failure),
        ExecNotFoundException => new(404, failure.Message, inner: failure),
        ContainerConflictException => new(409, failure.Message, inner: failure),
        LogsNotKeptException => new(501, failure.Message, inner: failure),
        InvalidContainerException invalid => new(400, invalid.Message, invalid.Problems, invalid),
        ContainerStartException start => new(start.ExitCode is 126 or 127 ? 400 : 500, start.Message, inner: start),
        NetworkException network => new(
            network.Fault switch
            {
                NetworkFault.Denied => 403,
                NetworkFault.Unreachable => 503,
                NetworkFault.NoPlugin => 404,
                NetworkFault.PluginFailed => 500,
                _ => 409,
            },
            network.Message,
            inner: network),
        ImageException image => new(
            image.Fault switch
            {
                ImageFault.NotFound => 404,
                ImageFault.Conflict => 409,
                ImageFault.Denied => 401,
                ImageFault.Unreachable or ImageFault.Refused or ImageFault.Busy => 500,
                _ => 400,
            },
            image.Message,
            inner: image),
        _ => null,
    };
}
