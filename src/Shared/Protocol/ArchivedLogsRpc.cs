using System.Globalization;
using System.Runtime.CompilerServices;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>Client and server of the gRPC service by which managers read a node's <see cref="IArchivedLogs"/>.</summary>
public static class ArchivedLogsRpc
{
    /// <summary>On the wire, this attribute of each record names the task: <c>ID SLOT ITERATION</c>.</summary>
    private const string TaskAttribute = "com.docker.swarm.task";

    private static readonly JsonCodec<ArchiveQuery> Query = new(ModelJson.Type<ArchiveQuery>());

    private static readonly RpcMethod<ArchiveQuery, ArchiveSummary> Describe = new(
        RpcKind.Unary, "orch.ArchivedLogs", "Describe", Query, new JsonCodec<ArchiveSummary>(ModelJson.Type<ArchiveSummary>()));

    private static readonly RpcMethod<ArchiveQuery, IReadOnlyList<LogRecord>> Read = new(
        RpcKind.ServerStreaming, "orch.ArchivedLogs", "Read", Query, LogRecordsCodec.Instance) { MaxMessageBytes = 64 << 20 };

    private static readonly RpcCallOptions Short = new() { Timeout = TimeSpan.FromSeconds(15) };

    /// <inheritdoc cref="TaskLogsRpc.Map"/>
    public static void Map(RpcServer server, IArchivedLogs logs, Func<RpcServerCall, string?> refuse)
    {
        server.MapUnary(Describe, RpcAccess.Manager, (query, call) =>
        {
            TaskLogsRpc.Check(refuse(call));
            return logs.DescribeAsync(query, call.Stop);
        });
        server.MapServerStreaming(Read, RpcAccess.Manager, (query, call) =>
            TaskLogsRpc.BatchesAsync(EncodeAsync(logs.ReadAsync(query, call.Stop)), () => TaskLogsRpc.Check(refuse(call)), call.Stop));
    }

    public static IArchivedLogs Client(RpcChannel channel) => new Caller(channel);

    private static async IAsyncEnumerable<LogRecord> EncodeAsync(IAsyncEnumerable<ArchivedLine> lines)
    {
        await foreach (var (task, record) in lines)
        {
            var attributes = record.Attributes?.ToDictionary(StringComparer.Ordinal) ?? new(StringComparer.Ordinal);
            attributes[TaskAttribute] = FormattableString.Invariant($"{task.Id} {task.Slot} {task.Iteration}");
            yield return record with { Attributes = attributes };
        }
    }

    private sealed class Caller(RpcChannel channel) : IArchivedLogs
    {
        public Task<ArchiveSummary> DescribeAsync(ArchiveQuery query, CancellationToken stop) =>
            channel.CallAsync(Describe, query, Short, stop);

        public async IAsyncEnumerable<ArchivedLine> ReadAsync(ArchiveQuery query, [EnumeratorCancellation] CancellationToken stop)
        {
            await foreach (var batch in channel.ServerStreamAsync(Read, query, stop: stop))
            {
                foreach (var record in batch)
                {
                    yield return record.Attributes?.GetValueOrDefault(TaskAttribute)?.Split(' ') is [var id, var slot, var iteration]
                        ? new(new(new(id), query.Service, Parse<int>(slot), Parse<ulong>(iteration)), record)
                        : throw new FormatException("a log record does not name its task");
                }
            }
        }

        private static T Parse<T>(string text) where T : IParsable<T> => T.Parse(text, CultureInfo.InvariantCulture);
    }
}
