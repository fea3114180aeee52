using System.Runtime.CompilerServices;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Runtime.Client;

/// <summary>Calls the part of the shim that runs containers. What that refuses is thrown as a <see cref="RuntimeException"/>.</summary>
public sealed class ContainerShimClient(IShimCaller shim)
{
    /// <summary>Calls an operation on one container.</summary>
    public Task<RuntimeReply> CallAsync(string operation, string id, CancellationToken stop) => CallAsync(operation, About(id), stop);

    public Task<RuntimeReply> CallAsync<T>(string operation, T request, JsonType<T> type, CancellationToken stop) =>
        CallAsync(operation, type.Write(request), stop);

    public async Task<RuntimeReply> CallAsync(string operation, ReadOnlyMemory<byte> request, CancellationToken stop)
    {
        try
        {
            return Parse(await shim.CallAsync(ContainerOperations.ServiceName, operation, request, stop));
        }
        catch (ShimException error)
        {
            throw new RuntimeException(error.Message, error);
        }
    }

    /// <summary>Unlike calls, not repeated automatically when the shim is lost.</summary>
    /// <exception cref="ShimException">The shim was lost, or cannot be reached.</exception>
    public async IAsyncEnumerable<RuntimeReply> StreamAsync(
        string operation, ReadOnlyMemory<byte> request, [EnumeratorCancellation] CancellationToken stop)
    {
        await foreach (var reply in shim.StreamAsync(ContainerOperations.ServiceName, operation, request, stop))
            yield return Parse(reply);
    }

    /// <summary>As <see cref="StreamAsync"/>, but the replies can carry open files, which belong to the caller.</summary>
    public IAsyncEnumerable<ShimMessage> ExchangeAsync(string operation, ShimMessage request, CancellationToken stop) =>
        shim.ExchangeAsync(ContainerOperations.ServiceName, operation, request, stop);

    /// <summary>The request of operations that need only the container's id.</summary>
    public static byte[] About(string id) =>
        RuntimeJson.SignalRequest.Write(new SignalRequest(id, 0));

    public static RuntimeReply Parse(ReadOnlyMemory<byte> reply)
    {
        var parsed = RuntimeJson.RuntimeReply.Read(reply.Span) ?? throw new RuntimeException(
            "The shim sent an empty reply.");
        return parsed.Failure is { } failure ? throw new RuntimeException(failure) { ExitCode = parsed.FailureExitCode } : parsed;
    }
}
