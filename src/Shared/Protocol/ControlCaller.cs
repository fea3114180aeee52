using Orchestrator.Shared.Rpc;

namespace Orchestrator.Shared.Protocol;

/// <summary>Calls the leading manager. It tries the known managers in order, and follows a refusal's hint to the leader.</summary>
/// <param name="managers">Returns the known managers. Called at each round.</param>
/// <param name="dial">Returns a client for an address; null when the address is not valid.</param>
public sealed class ControlCaller(Func<IReadOnlyList<ManagerPeer>> managers, Func<string, IControl?> dial, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    /// <param name="call">The call, which may be made several times.</param>
    /// <param name="timeout">The time to keep trying while there is no leader.</param>
    /// <exception cref="RpcException">The leader's refusal, or the last manager's failure when no leader was found in time.</exception>
    public async Task<T> CallAsync<T>(Func<IControl, CancellationToken, Task<T>> call, TimeSpan timeout, CancellationToken stop)
    {
        var began = time.GetTimestamp();
        var last = new RpcException(RpcStatus.Unavailable, "this node knows no manager");
        while (true)
        {
            var waiting = new Queue<string>(managers().Select(m => m.Address).Where(a => a.Length > 0));
            var asked = new HashSet<string>(StringComparer.Ordinal);
            while (waiting.TryDequeue(out var address))
            {
                if (!asked.Add(address) || dial(address) is not { } control)
                    continue;
                try
                {
                    return await call(control, stop);
                }
                catch (RpcException failure) when (failure.Status is RpcStatus.Unavailable or RpcStatus.DeadlineExceeded
                    or RpcStatus.Aborted or RpcStatus.Cancelled)
                {
                    last = failure;
                    if (failure.Trailers[ControlRpc.LeaderTrailer] is { Length: > 0 } leader && !asked.Contains(leader))
                        waiting = new([leader, .. waiting]);
                }
            }

            if (time.GetElapsedTime(began) + RetryDelay > timeout)
                throw last;
            await Task.Delay(RetryDelay, time, stop);
        }
    }
}
