using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>The calls with which a client drives a build (<c>moby.buildkit.v1.frontend.LLBBridge</c>).</summary>
internal sealed class GatewayService(BuildJobs jobs, DockerfileFrontend frontend, RemoteFiles files)
{
    private const string Service = "moby.buildkit.v1.frontend.LLBBridge";

    /// <summary>The header with the build's name.</summary>
    private const string Build = "buildkit-controlapi-buildid";

    private static readonly string[] capabilities =
        ["solve.base", "return", "returnmap", "proto.refarray", "reference.output", "frontend.inputs", "gateway.solve.metadata",
            "gateway.evaluate", "readfile", "statfile", "gateway.solve.evaluate", "frontend.caps"];

    /// <summary>The LLB capabilities that definitions may use. Clients ask for the files of a remote context by a definition.</summary>
    private static readonly string[] builder =
    [
        "source.image", "source.local", "exporter.multiple", "exporter.image.attestations", "platform", "constraints", "meta.description",
        "source.http",
        "source.git", "source.git.keepgitdir",
        "source.git.fullurl", "source.git.httpauth", "source.git.knownsshhosts", "source.git.mountsshsock",
        "source.git.subdir", "file.base",
    ];

    internal void Map(RpcServer server)
    {
        server.MapUnary(ProtoMethod.Create(RpcKind.Unary, Service, "Ping", Nothing.Parser, PingResponse.Parser), RpcAccess.Anyone,
            (_, _) => Task.FromResult(new PingResponse
        {
            Frontend = { capabilities.Select(c => new Capability { Id = c, Enabled = true }) },
            Builder = { builder.Select(c => new Capability { Id = c, Enabled = true }) },
        }));
        server.MapUnary(
            ProtoMethod.Create(RpcKind.Unary, Service, "Solve", FrontendRequest.Parser, FrontendResponse.Parser), RpcAccess.Anyone,
            SolveAsync);
        // A result is always there.
        server.MapUnary(ProtoMethod.Create(RpcKind.Unary, Service, "Evaluate", Nothing.Parser, Nothing.Parser), RpcAccess.Anyone,
            (_, _) => Task.FromResult(new Nothing()));
        server.MapUnary(ProtoMethod.Create(RpcKind.Unary, Service, "StatFile", StatRequest.Parser, StatResponse.Parser), RpcAccess.Anyone,
            async (r, call) => await files.StatAsync(await FindAsync(call), r, call.Stop));
        server.MapUnary(ProtoMethod.Create(RpcKind.Unary, Service, "ReadFile", ReadRequest.Parser, ReadResponse.Parser), RpcAccess.Anyone,
            async (r, call) => await files.ReadAsync(await FindAsync(call), r, call.Stop));
        server.MapUnary(ProtoMethod.Create(RpcKind.Unary, Service, "Return", ReturnRequest.Parser, Nothing.Parser), RpcAccess.Anyone,
            async (request, call) =>
        {
            (await FindAsync(call)).Return(request);
            return new();
        });
    }

    private async Task<FrontendResponse> SolveAsync(FrontendRequest request, RpcServerCall call)
    {
        var job = await FindAsync(call);
        if (request.Frontend.Length == 0 && request.Definition is { Operations.Count: > 0 } definition)
            return new() { Result = new() { Reference = new() { Id = RemoteFiles.Refer(definition), Definition = definition } } };
        var id = await frontend.RunAsync(job, request, call.Stop);
        return new() { Result = new() { Reference = new() { Id = id, Definition = LinkedBuilds.FromImage(id) } } };
    }

    private Task<BuildJob> FindAsync(RpcServerCall call) =>
        jobs.FindAsync(
            call.Metadata[Build] ?? throw new RpcException(RpcStatus.InvalidArgument, $"the call needs the header {Build}"), call.Stop);
}
