using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Integration.Rpc;

internal sealed record EchoMessage(string Text, int Count);

[JsonTypes(typeof(EchoMessage), Options = JsonOptions.CamelCase)]
internal static partial class EchoJson;

/// <summary>A service that echoes, counts, waits or refuses, as the request asks.</summary>
internal static class EchoService
{
    private static readonly JsonCodec<EchoMessage> Json = new(EchoJson.EchoMessage);

    internal static readonly RpcMethod<EchoMessage, EchoMessage> Unary = new(RpcKind.Unary, "test.Echo", "Unary", Json, Json)
    {
        MaxMessageBytes = 8 << 20,
    };
    internal static readonly RpcMethod<EchoMessage, EchoMessage> Count = new(RpcKind.ServerStreaming, "test.Echo", "Count", Json, Json);
    internal static readonly RpcMethod<EchoMessage, EchoMessage> Sum = new(RpcKind.ClientStreaming, "test.Echo", "Sum", Json, Json);
    internal static readonly RpcMethod<EchoMessage, EchoMessage> Talk = new(RpcKind.Duplex, "test.Echo", "Talk", Json, Json);

    internal static RpcServer Server(Action? cancelled = null) => new RpcServer(TimeProvider.System, NullLogger.Instance)
        .MapUnary(Unary, RpcAccess.Anyone, async (message, call) =>
        {
            switch (message.Text)
            {
                case "refuse":
                    throw new RpcException(RpcStatus.NotFound, "kein Dienst «web» — 100%")
                    {
                        Trailers = RpcMetadata.Empty.With("orch-leader", "10.0.0.1:2377"),
                    };
                case "break":
                    throw new InvalidOperationException("a handler's bug");
                case "wait":
                    try
                    {
                        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, call.Stop);
                    }
                    finally
                    {
                        cancelled?.Invoke();
                    }

                    break;
                default:
                    break;
            }

            return new(call.Metadata["user"] is { } user ? $"{message.Text}, {user}" : message.Text, message.Count + 1);
        })
        .MapServerStreaming(Count, RpcAccess.Anyone, CountAsync)
        .MapClientStreaming(Sum, RpcAccess.Anyone, async (messages, _) =>
        {
            var sum = 0;
            await foreach (var message in messages)
                sum += message.Count;
            return new("sum", sum);
        })
        .MapDuplex(Talk, RpcAccess.Anyone, TalkAsync);

    private static async IAsyncEnumerable<EchoMessage> CountAsync(EchoMessage message, RpcServerCall call)
    {
        for (var i = 1; i <= message.Count; i++)
        {
            await Task.Yield();
            yield return new(message.Text, i);
        }

        if (message.Text == "refuse")
            throw new RpcException(RpcStatus.Aborted, "after all of them");
    }

    private static async IAsyncEnumerable<EchoMessage> TalkAsync(IAsyncEnumerable<EchoMessage> messages, RpcServerCall call)
    {
        await foreach (var message in messages)
        {
            yield return message with { Count = message.Count * 2 };
            if (message.Text == "last")
                yield break;
        }
    }
}
