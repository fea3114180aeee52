using Orchestrator.Runtime.Wire;

namespace Orchestrator.Shim;

/// <summary>One of the shim's services, for example for containers or names. Payloads are UTF-8 JSON.</summary>
internal interface IShimService
{
    /// <summary>The service's name on the wire.</summary>
    string Name { get; }

    /// <summary>
    /// Whether the operation returns to its caller at once, so that it can be called on the thread that reads the connection.
    /// </summary>
    bool ReturnsAtOnce(string operation) => false;

    /// <summary>
    /// Handles one request. An exception reaches the caller as <see cref="ShimException"/> with the same message. A streaming operation may
    /// call <paramref name="reply"/> many times; the stream ends with the task.
    /// </summary>
    Task HandleAsync(string operation, ReadOnlyMemory<byte> request, Func<ReadOnlyMemory<byte>, ValueTask> reply, CancellationToken stop);

    /// <summary>The same, for a service that receives or sends open files. The service has to close the files of the request.</summary>
    Task HandleAsync(string operation, ShimMessage request, Func<ShimMessage, ValueTask> reply, CancellationToken stop)
    {
        request.Close();
        return HandleAsync(operation, request.Payload, payload => reply(new ShimMessage(payload)), stop);
    }
}
