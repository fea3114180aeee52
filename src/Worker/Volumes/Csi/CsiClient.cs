using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Worker.Volumes.Csi;

/// <summary>Calls one socket of a CSI plugin, and turns its failures into messages for the operator.</summary>
/// <param name="secrets">The data of the secrets that the calls carry. A plugin may repeat them in an error, which is shown.</param>
internal sealed class CsiClient(string plugin, string socket, RpcChannel channel, IEnumerable<string> secrets, TimeSpan timeout)
{
    /// <summary>A plugin's message is stored in the cluster's log.</summary>
    private const int MaxDetailLength = 768;

    /// <summary>Whether the call failed because the plugin responded with this status.</summary>
    internal static bool HasStatus(CsiException failure, RpcStatus status) => (failure.InnerException as RpcException)?.Status == status;

    /// <exception cref="CsiException">The plugin refused, or did not respond in time.</exception>
    internal async Task<TResponse> CallAsync<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, TRequest request, CancellationToken stop)
    {
        try
        {
            return await channel.CallAsync(method, request, new() { Timeout = timeout }, stop);
        }
        catch (RpcException failure)
        {
            var detail = Printable(failure.Detail);
            var message = failure.Status switch
            {
                RpcStatus.Unavailable => $"CSI plugin {plugin} is not available at {socket}: {detail}",
                RpcStatus.DeadlineExceeded => $"{method.Name} of CSI plugin {plugin} has not responded in time",
                _ => $"{method.Name} of CSI plugin {plugin} failed ({failure.Status}): {detail}",
            };

            // Logs print inner exceptions, so the original one is not kept.
            throw new CsiException(message, new RpcException(failure.Status, detail));
        }
    }

    /// <summary>The longest secret is masked first, because it may contain another one.</summary>
    private string Printable(string detail)
    {
        var masked = secrets.Select(secret => secret.Trim()).Where(secret => secret.Length > 0).OrderByDescending(secret => secret.Length)
            .Aggregate(detail, (text, secret) => text.Replace(secret, "***", StringComparison.Ordinal));
        return ControlCharacters.Escape(masked[..Math.Min(masked.Length, MaxDetailLength)]);
    }
}
