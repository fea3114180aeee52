using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Daemon.ApiForwarding;

/// <summary>Asks many nodes, some at a time. A node's failure is a part of the result, and hides nothing of the others.</summary>
/// <param name="timeout">For one node, from the start of its call.</param>
internal sealed class NodeFanOut(TimeSpan timeout, TimeProvider time)
{
    /// <summary>Each call costs a TLS handshake.</summary>
    internal const int MaxParallel = 64;

    /// <summary>Returns one value for each node, in their order. A node that is down is not called.</summary>
    /// <param name="failed">Makes the value of a node from the reason why it gave none.</param>
    internal Task<IReadOnlyList<T>> AskAsync<T>(
        IEnumerable<Node> nodes, Func<Node, CancellationToken, Task<T>> ask, Func<Node, string, T> failed, CancellationToken stop) =>
        AskEvenDownAsync(
            nodes,
            (node, ends) => node.Status.State == NodeState.Down ? Task.FromResult(failed(node, "the node is down")) : ask(node, ends),
            failed, stop);

    /// <summary>The same for a question that a node may still respond to when the leader no longer hears from it.</summary>
    internal async Task<IReadOnlyList<T>> AskEvenDownAsync<TNode, T>(
        IEnumerable<TNode> nodes, Func<TNode, CancellationToken, Task<T>> ask, Func<TNode, string, T> failed, CancellationToken stop)
    {
        using var slots = new SemaphoreSlim(MaxParallel);
        return await Task.WhenAll(nodes.Select(async node =>
        {
            await slots.WaitAsync(stop);
            using var deadline = new Deadline(timeout, time, stop);
            try
            {
                return await ask(node, deadline.Token);
            }
            catch (Exception failure) when (failure is NodeUnreachableException or IOException or JsonException)
            {
                return failed(node, failure is JsonException ? $"its response is not readable: {failure.Message}" : failure.Message);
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

    /// <summary>The first node that says yes, without waiting for the others; null if none that responds does.</summary>
    internal async Task<Node?> FindAsync(IEnumerable<Node> nodes, Func<Node, CancellationToken, Task<bool>> has, CancellationToken stop)
    {
        using var search = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Node? found = null;
        try
        {
            await AskEvenDownAsync(nodes, CheckAsync, (node, _) => node, search.Token);
            return found;
        }
        catch (OperationCanceledException) when (found is not null)
        {
            return found;
        }

        async Task<Node> CheckAsync(Node node, CancellationToken ends)
        {
            if (await has(node, ends))
            {
                found = node;
                await search.CancelAsync();
            }

            return node;
        }
    }
}
