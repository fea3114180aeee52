using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Daemon.Joining;

/// <summary>Asks the managers that a join names to admit this host.</summary>
/// <param name="ask">Asks the manager at an address.</param>
/// <param name="timeout">The time to wait for managers that are reachable but can't respond now: they elect a leader, or are busy.</param>
internal sealed class JoinCall(Func<EndPoint, Task<JoinedNode>> ask, TimeSpan timeout, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// Asks one manager after the other, and all of them again while one may still answer. If a manager refuses, no other one is asked.
    /// </summary>
    /// <exception cref="ApiException">A manager refused, or none could be reached.</exception>
    internal async Task<JoinedNode> RunAsync(ImmutableArray<(string Text, EndPoint Address)> managers, CancellationToken stop)
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(RetryDelay, time, stop))
        {
            var (reasons, mayRespond) = (new List<string>(), false);
            foreach (var (text, address) in managers)
            {
                try
                {
                    return await ask(address);
                }
                catch (RpcException failure) when (failure.Status is RpcStatus.Unavailable or RpcStatus.DeadlineExceeded
                    or RpcStatus.Cancelled)
                {
                    reasons.Add($"{text}: {failure.Detail}");
                    mayRespond |= !IsFinal(failure);
                }
                catch (RpcException refused)
                {
                    throw new ApiException(refused.Status is RpcStatus.Internal ? 500 : 400, $"{text}: {refused.Detail}", inner: refused);
                }
            }

            if (!mayRespond || time.GetElapsedTime(began) > timeout)
                throw new ApiException(503, $"no manager could be reached to admit this node: {string.Join("; ", reasons)}");
        }
    }

    /// <summary>Whether a retry is useless: nothing listens at this address, or the server has no manager's certificate.</summary>
    private static bool IsFinal(Exception failure)
    {
        for (var cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (cause is AuthenticationException
                or SocketException { SocketErrorCode: not (SocketError.ConnectionReset or SocketError.ConnectionAborted
                    or SocketError.Shutdown) })
                return true;
        }

        return false;
    }
}
