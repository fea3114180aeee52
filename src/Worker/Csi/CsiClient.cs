using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Csi.Messages;

namespace Orchestrator.Worker.Csi;

/// <summary>Calls one socket of a CSI plugin, and turns its failures into messages for the operator.</summary>
internal sealed class CsiClient(string plugin, string socket, RpcChannel channel)
{
    /// <summary>A plugin's message is stored in the cluster's log.</summary>
    private const int MaxDetailLength = 768;

    /// <summary>A cloud takes a minute to create or attach a disk. A call that takes longer is repeated.</summary>
    internal TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Whether the call failed because the plugin responded with this status.</summary>
    internal static bool HasStatus(CsiException failure, RpcStatus status) => (failure.InnerException as RpcException)?.Status == status;

    /// <exception cref="CsiException">The plugin refused, or did not respond in time.</exception>
    internal async Task<TResponse> CallAsync<TRequest, TResponse>(
        RpcMethod<TRequest, TResponse> method, TRequest request, CancellationToken stop)
    {
        try
        {
            return await channel.CallAsync(method, request, new() { Timeout = Timeout }, stop);
        }
        catch (RpcException failure)
        {
            var detail = failure.Detail[..Math.Min(failure.Detail.Length, MaxDetailLength)];
            throw new CsiException(
                failure.Status == RpcStatus.Unavailable
                    ? $"CSI plugin {plugin} is not available at {socket}: {detail}"
                    : $"{method.Name} of CSI plugin {plugin} failed ({failure.Status}): {detail}",
                failure);
        }
    }

    /// <summary>The numbers of the features that one of the plugin's services has.</summary>
    internal async Task<IReadOnlyList<int>> FeaturesAsync(RpcMethod<NoFields, CapabilitiesResponse> method, CancellationToken stop) =>
        [.. (await CallAsync(method, new NoFields(), stop)).Capabilities.Select(capability => capability.Feature?.Type ?? 0)];
}
