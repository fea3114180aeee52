using System.Runtime.CompilerServices;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>The task whose log a manager wants from the task's node.</summary>
public sealed record TaskLogsRequest
{
    /// <summary>Only the fields of the task that identify its container.</summary>
    public required ServiceTask Task { get; init; }

    public LogQuery Query { get => field ?? new(); init; } = new();
}

/// <summary>
/// Client and server of the gRPC service by which managers read the logs of a node's tasks. A message carries as many records as are
/// available at once.
/// </summary>
public static class TaskLogsRpc
{
    /// <summary>A message is sent once its records have this many bytes.</summary>
    private const int FlushThreshold = 64 << 10;

    private static readonly RpcMethod<TaskLogsRequest, IReadOnlyList<LogRecord>> Read = new(
        RpcKind.ServerStreaming, "orch.TaskLogs", "Read", new JsonCodec<TaskLogsRequest>(ModelJson.Type<TaskLogsRequest>()),
        LogRecordsCodec.Instance)
        {
            MaxMessageBytes = 64 << 20,
        };

    /// <summary>
    /// Serves the logs of this node's own tasks to managers. <paramref name="refuse"/> returns the reason to refuse a caller, as a
    /// sentence, or null.
    /// </summary>
    public static void Map(RpcServer server, ITaskLogs logs, Func<RpcServerCall, string?> refuse) =>
        server.MapServerStreaming(Read, RpcAccess.Manager,
            (request, call) => BatchesAsync(logs.ReadAsync(request.Task, request.Query, call.Stop), () => Check(refuse(call)), call.Stop));

    /// <summary>The client.</summary>
    public static ITaskLogs Client(RpcChannel channel) => new Caller(channel);

    internal static void Check(string? refusal)
    {
        if (refusal is not null)
            throw new RpcException(RpcStatus.PermissionDenied, refusal);
    }

    /// <param name="check">Throws when the caller may not read the log. Called at the beginning and before each message.</param>
    internal static async IAsyncEnumerable<IReadOnlyList<LogRecord>> BatchesAsync(
        IAsyncEnumerable<LogRecord> records, Action check, [EnumeratorCancellation] CancellationToken stop)
    {
        check();
        await using var reader = records.GetAsyncEnumerator(stop);
        var (batch, size) = (new List<LogRecord>(), 0);
        while (true)
        {
            var next = NextAsync(reader);
            if (batch.Count > 0 && (size >= FlushThreshold || !next.IsCompleted))
            {
                check();
                yield return batch;
                (batch, size) = ([], 0);
            }

            if (!await next)
                break;
            batch.Add(reader.Current);
            size += reader.Current.Line.Length;
        }

        if (batch.Count > 0)
            yield return batch;
    }

    /// <summary>A log that can't be read is not a failure of the node: the caller gets the error message.</summary>
    private static async Task<bool> NextAsync(IAsyncEnumerator<LogRecord> reader)
    {
        try
        {
            return await reader.MoveNextAsync();
        }
        catch (Exception cannot) when (cannot is not (RpcException or OperationCanceledException))
        {
            throw new RpcException(RpcStatus.FailedPrecondition, cannot.Message, cannot);
        }
    }

    private sealed class Caller(RpcChannel channel) : ITaskLogs
    {
        public async IAsyncEnumerable<LogRecord> ReadAsync(
            ServiceTask task, LogQuery query, [EnumeratorCancellation] CancellationToken stop)
        {
            var named = new ServiceTask
            {
                Id = task.Id, Spec = new(), ServiceName = task.ServiceName, Slot = task.Slot, NodeId = task.NodeId,
            };
            await foreach (var batch in channel.ServerStreamAsync(Read, new TaskLogsRequest { Task = named, Query = query }, stop: stop))
            {
                foreach (var record in batch)
                    yield return record;
            }
        }
    }
}
