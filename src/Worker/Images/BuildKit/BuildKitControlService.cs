using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Logging;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.Build.Steps;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>BuildKit's main service (<c>moby.buildkit.v1.Control</c>): builds, their status, and the build cache.</summary>
internal sealed class BuildKitControlService(
    BuilderDependencies parts, BuildJobs jobs, DockerfileFrontend frontend, RemoteFiles files, BuildHistory history)
{
    internal const string Service = "moby.buildkit.v1.Control";

    /// <summary>Clients look for these words to tell a cancelled build from a failed one.</summary>
    private const string Cancelled = "context canceled";

    /// <summary>Clients offer outputs other than images only if the builder has this label.</summary>
    private const string Outputs = "org.mobyproject.buildkit.worker.snapshotter";

    private readonly ILogger log = parts.Logs.CreateLogger<BuildKitControlService>();

    internal void Map(RpcServer server)
    {
        server.MapUnary(
            ProtoMethod.Create(RpcKind.Unary, Service, "Solve", SolveRequest.Parser, SolveResponse.Parser), RpcAccess.Anyone, SolveAsync);
        server.MapServerStreaming(
            ProtoMethod.Create(RpcKind.ServerStreaming, Service, "Status", StatusRequest.Parser, StatusResponse.Parser),
            RpcAccess.Anyone, StatusAsync);
        server.MapUnary(ProtoMethod.Create(RpcKind.Unary, Service, "Info", Nothing.Parser, InfoResponse.Parser), RpcAccess.Anyone,
            (_, _) => Task.FromResult(new InfoResponse { Version = Version() }));
        server.MapUnary(ProtoMethod.Create(RpcKind.Unary, Service, "ListWorkers", Nothing.Parser, WorkersResponse.Parser), RpcAccess.Anyone,
            (_, _) => Task.FromResult(new WorkersResponse { Records = { Worker() } }));
        var usage = new CacheUsage(parts);
        server.MapUnary(
            ProtoMethod.Create(RpcKind.Unary, Service, "DiskUsage", UsageRequest.Parser, UsageResponse.Parser), RpcAccess.Anyone,
            (request, _) => Task.FromResult(usage.List(request)));
        server.MapServerStreaming(ProtoMethod.Create(RpcKind.ServerStreaming, Service, "Prune", PruneRequest.Parser, UsageRecord.Parser),
            RpcAccess.Anyone, (request, call) => usage.PruneAsync(request, call.Stop));
    }

    private async Task<SolveResponse> SolveAsync(SolveRequest request, RpcServerCall call)
    {
        var job = jobs.Begin(request);
        Failure? failure = null;
        try
        {
            if (request.Frontend.Length > 0 || request.Definition is { Operations.Count: > 0 })
                await frontend.RunAsync(job,
                    new() { Frontend = request.Frontend, Attributes = { request.Attributes }, Inputs = { request.Inputs } }, call.Stop);
            else
                await ReturnedAsync(job, request, call.Stop);
            return new() { Results = { job.Results } };
        }
        catch (Exception e)
        {
            failure = FailureOf(e);
            throw;
        }
        finally
        {
            jobs.End(job);
            await files.ForgetAsync(job);
            if (!request.Internal)
                await RecordAsync(job, failure);
        }
    }

    private static Failure FailureOf(Exception e) => e switch
    {
        OperationCanceledException or RpcException { Status: RpcStatus.Cancelled } =>
            new() { Code = (int)RpcStatus.Cancelled, Message = Cancelled },
        RpcException failed => new() { Code = (int)failed.Status, Message = failed.Detail },
        _ => new() { Code = (int)RpcStatus.Unknown, Message = e.Message },
    };

    /// <summary>A build whose record cannot be stored has its result all the same.</summary>
    private async Task RecordAsync(BuildJob job, Failure? failure)
    {
        var record = job.Describe();
        (record.Completed, record.Error) = (parts.Time.GetUtcNow().ToTimestamp(), failure);
        try
        {
            history.Add(record, await job.Status.ReadAsync().ToListAsync());
        }
        catch (IOException e)
        {
            log.HistoryNotWritten(e, record.Ref);
        }
    }

    /// <summary>Waits until the client has finished with the gateway.</summary>
    private static async Task ReturnedAsync(BuildJob job, SolveRequest request, CancellationToken stop)
    {
        var returned = await job.Returned.WaitAsync(stop);
        if (returned.Error is { Code: not 0 } error)
            throw BuildFailures.Create(error);
        if (request.Outputs.Count > 0 && RemoteFiles.Has(returned.Result?.Reference?.Id ?? ""))
            throw new RpcException(RpcStatus.InvalidArgument, "orch builds Dockerfiles only, not BuildKit's own definitions");
    }

    private async IAsyncEnumerable<StatusResponse> StatusAsync(StatusRequest request, RpcServerCall call)
    {
        if (!jobs.Has(request.Ref) && history.LogOf(request.Ref) is { } ended)
        {
            foreach (var message in ended)
                yield return message;
            yield break;
        }
        var job = await jobs.FindAsync(request.Ref, call.Stop);
        await foreach (var message in job.Status.ReadAsync(call.Stop))
            yield return message;
    }

    private BuilderVersion Version() => new() { Package = "orch", Version = $"v{parts.Version}" };

    private WorkerRecord Worker() => new()
    {
        Id = "orch",
        Labels = { [Outputs] = "overlayfs", ["org.mobyproject.buildkit.worker.executor"] = "orch" },
        Platforms = { Emulation.Runnable().Select(p => new Messages.Platform { Os = p.Os, Architecture = p.Architecture }) },
        Version = Version(),
    };
}
