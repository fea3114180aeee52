using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>Asks many nodes, some at a time. A node's failure is a part of the result, and hides nothing of the others.</summary>
/// <param name="timeout">For one node, from its turn on.</param>
internal sealed class NodeFanOut(TimeSpan timeout, TimeProvider time)
{
    /// <summary>Each call costs a TLS handshake.</summary>
    internal const int MaxParallel = 64;

    /// <summary>Returns one value for each node, in their order. A node that is down is not called.</summary>
    /// <param name="failed">Makes the value of a node from the reason why it gave none.</param>
    internal async Task<IReadOnlyList<T>> AskAsync<T>(
        IEnumerable<Node> nodes, Func<Node, CancellationToken, Task<T>> ask, Func<Node, string, T> failed, CancellationToken stop)
    {
        using var slots = new SemaphoreSlim(MaxParallel);
        return await Task.WhenAll(nodes.Select(async node =>
        {
            if (node.Status.State == NodeState.Down)
                return failed(node, "the node is down");
            await slots.WaitAsync(stop);
            using var deadline = new Deadline(timeout, time, stop);
            try
            {
                return await ask(node, deadline.Token);
            }
            catch (Exception failure) when (failure is NodeUnreachableException or JsonException)
            {
                return failed(node, failure.Message);
            }
            catch (OperationCanceledException) when (!stop.IsCancellationRequested)
            {
                return failed(node, $"it did not respond within {HumanDuration.Format(timeout)}");
            }
            finally
            {
                slots.Release();
            }
        }));
    }
}
