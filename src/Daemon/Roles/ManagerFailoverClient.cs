using System.Collections.Concurrent;
using Orchestrator.Manager;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Daemon.Roles;

/// <summary>Calls a service that every manager offers: on this node's manager if there is one, otherwise on any other manager.</summary>
/// <param name="here">The service of this node's manager.</param>
/// <param name="there">The service of the manager at the other end of a channel.</param>
/// <param name="keep">Whether connections stay open between calls. Each then keeps the certificate that it was opened with.</param>
internal sealed class ManagerFailoverClient<TService>(
    LocalManager own, ManagerLinks managers, Func<ManagerHost, TService> here, Func<RpcChannel, TService> there, bool keep) : IDisposable
{
    private readonly ConcurrentDictionary<ManagerPeer, RpcChannel> kept = new();

    /// <summary>The manager that answered last. It is asked first, so that one that is down delays one call only.</summary>
    private volatile string? preferred;

    /// <summary>Asks one manager after the other until one answers.</summary>
    /// <exception cref="RpcException">A manager refused the call, or none answered.</exception>
    internal async Task<T> AskAsync<T>(Func<TService, Task<T>> ask, CancellationToken stop)
    {
        if (own.Host is { } host)
        {
            try
            {
                return await ask(here(host));
            }
            catch (RpcException without) when (without.Status == RpcStatus.Unavailable && managers.Others.Count > 0)
            {
                // This manager is starting or cut off from the others. Another one may be able to answer.
            }
        }

        var last = new RpcException(RpcStatus.Unavailable, "this node knows no other manager");
        foreach (var peer in managers.Others.OrderByDescending(p => p.Address == preferred))
        {
            stop.ThrowIfCancellationRequested();
            try
            {
                var response = await AskAsync(peer, ask);
                preferred = peer.Address;
                return response;
            }
            catch (RpcException failure) when (failure.Status is not (RpcStatus.PermissionDenied or RpcStatus.InvalidArgument
                or RpcStatus.FailedPrecondition))
            {
                last = failure;
            }
        }

        throw last;
    }

    public void Dispose()
    {
        foreach (var channel in kept.Values)
            channel.Dispose();
    }

    private async Task<T> AskAsync<T>(ManagerPeer peer, Func<TService, Task<T>> ask)
    {
        if (keep)
            return await ask(there(kept.GetOrAdd(peer, managers.Open)));
        using var channel = managers.Open(peer);
        return await ask(there(channel));
    }
}
