using System.Globalization;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>The calls behind <c>docker buildx history</c>.</summary>
internal sealed class HistoryService(BuildHistory history, BuildJobs jobs, TimeProvider time)
{
    /// <summary>From this header, clients compute how long a running build has taken.</summary>
    private const string Now = "buildkit-current-timestamp";

    internal void Map(RpcServer server)
    {
        var list = ProtoMethod.Create(
            RpcKind.ServerStreaming, BuildKitControlService.Service, "ListenBuildHistory", HistoryRequest.Parser, HistoryEvent.Parser);
        var update =
            ProtoMethod.Create(RpcKind.Unary, BuildKitControlService.Service, "UpdateBuildHistory", HistoryUpdate.Parser, Nothing.Parser);
        server.MapServerStreaming(list, RpcAccess.Anyone, ListAsync);
        server.MapUnary(update, RpcAccess.Anyone, (request, _) => Task.FromResult(Update(request)));
    }

    private async IAsyncEnumerable<HistoryEvent> ListAsync(HistoryRequest request, RpcServerCall call)
    {
        if (!request.EarlyExit)
            throw new RpcException(RpcStatus.Unimplemented, "orch lists the builds that exist, and does not report new ones");
        await call.BeginAsync(RpcMetadata.Empty.With(Now, time.GetUtcNow().ToString("O", CultureInfo.InvariantCulture)));
        var running = jobs.Running.Where(j => !j.Request.Internal).Select(j => Event(HistoryEvent.Types.Kind.Started, j.Describe()));
        var ended = request.RunningOnly ? [] : history.All.Select(r => Event(HistoryEvent.Types.Kind.Complete, r));
        var all = running.Concat(ended).Where(e => request.Ref.Length == 0 || e.Record.Ref == request.Ref);
        foreach (var found in request.Limit > 0 ? all.Take(request.Limit) : all)
            yield return found;
    }

    private static HistoryEvent Event(HistoryEvent.Types.Kind kind, HistoryRecord record) => new() { Kind = kind, Record = record };

    private Nothing Update(HistoryUpdate request)
    {
        if (request.Finalize)
            throw new RpcException(RpcStatus.Unimplemented, "orch records no traces of builds");
        return (request.Delete ? history.Delete(request.Ref) : history.Pin(request.Ref, request.Pinned))
            ? new()
            : throw new RpcException(RpcStatus.NotFound, $"the history has no build {request.Ref}");
    }
}
