using Orchestrator.Runtime.Wire;

namespace Orchestrator.Runtime.Client;

/// <summary>The daemon's side of the shim's socket.</summary>
public interface IShimCaller
{
    /// <summary>Sends one request and returns the single reply (empty if the operation returns nothing).</summary>
    /// <exception cref="ShimException">The operation failed, or the shim cannot be reached.</exception>
    Task<ReadOnlyMemory<byte>> CallAsync(string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop);

    /// <summary>Sends one request and yields replies until the shim ends the stream or the connection is lost.</summary>
    IAsyncEnumerable<ReadOnlyMemory<byte>> StreamAsync(
        string service, string operation, ReadOnlyMemory<byte> request, CancellationToken stop);

    /// <summary>
    /// As <see cref="StreamAsync"/>, but messages can carry open files in both directions. The call takes ownership of the request's files.
    /// </summary>
    IAsyncEnumerable<ShimMessage> ExchangeAsync(string service, string operation, ShimMessage request, CancellationToken stop);
}
