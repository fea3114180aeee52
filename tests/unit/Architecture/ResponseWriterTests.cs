using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Compatibility;

namespace Orchestrator.Tests.Unit.Architecture;

/// <summary>The JSON and the logs of <see cref="ApiRequest"/> hide stored values. These tests list every way around them.</summary>
public sealed class ResponseWriterTests
{
    private static readonly string[] Assemblies = ["Shared", "Manager", "Daemon", "Worker", "Worker.Agent", "Worker.Engine"];

    private static readonly string[] RawWrites =
    [
        "HttpResponse::get_Body", "HttpResponse::get_BodyWriter", "HttpResponseWritingExtensions::WriteAsync", "LogFrames::.ctor",
        "IHijackFeature::Take",
    ];

    /// <summary>Respond through <see cref="ApiRequest"/>, or list the type here if no viewer gets a stack's text from it.</summary>
    [Fact]
    public void Only_known_types_write_the_bytes_of_a_response()
    {
        string[] known =
        [
            // the writers that hide, and errors
            "ApiRequest", "ApiRouter", "ChunkedJson", "ErrorResponse", "JsonLines",

            // see the next test
            "ApiForwarder",

            // no viewer may call them
            "AttachApi", "BackupApi", "ContainerApi", "ContainerGuard", "FileApi", "FileResponseWriter", "ImageArchiveApi", "MultiplexApi",
            "Multiplexer", "RemoteEngineClient", "ServiceEntryApi", "SharedLayers", "SnapshotApi", "StackPathApi", "VolumeFileApi",
            "VolumeLinks",

            // only names, numbers and certificates
            "MonitoringRoutes", "RouteApi", "SystemApi",
        ];
        var writers = Assemblies.SelectMany(name => CompiledReferences.Load($"Orchestrator.{name}"))
            .Where(mention => RawWrites.Any(member => mention.To.EndsWith($".{member}", StringComparison.Ordinal)))
            .Select(mention => mention.From.Split('.')[^1]).Distinct(StringComparer.Ordinal);

        Assert.Equal(string.Join(' ', known.Order(StringComparer.Ordinal)), string.Join(' ', writers.Order(StringComparer.Ordinal)));
    }

    /// <summary>The forwarder passes another node's bytes on. It must read and hide the response of each of these that has text.</summary>
    [Fact]
    public void A_viewer_may_call_only_known_routes_of_other_nodes()
    {
        var allowed = RouteList.All().Where(route => ApiUser.Has(UserRole.Viewer, route.Permission))
            .Select(route => $"{route.Method} /{string.Join('/', route.Template)}");
        var forwarded = ApiForwardingRoutes.Containers.Concat(ApiForwardingRoutes.Execs).Concat(ApiForwardingRoutes.Volumes);

        Assert.Equal(
            ["GET /containers/{id}/json", "GET /containers/{id}/logs", "GET /containers/{id}/top", "GET /containers/{id}/stats"],
            forwarded.Select(route => $"{route.Method} {route.Template}").Intersect(allowed, StringComparer.Ordinal));
    }
}
