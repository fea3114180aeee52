using Orchestrator.Proxy.Listening;
using Orchestrator.Proxy.Upstream;

namespace Orchestrator.Proxy.Forwarding;

/// <summary>
/// The connections to tasks that one client's connection of HTTP/1.1 has logged in. No other client gets them, and they expire as idle ones
/// do. Such a client sends one request at a time.
/// </summary>
internal sealed class LoginConnections
{
    /// <summary>It keeps no connection. One of HTTP/2 may carry the requests of many visitors.</summary>
    private static readonly ConnectionPool Closed = CreateClosed();

    private readonly Dictionary<BackendTarget, ConnectionPool> pools = [];

    /// <summary>Null: the request may use the target's shared connections.</summary>
    internal static ConnectionPool? FindPool(ClientConnection client, TaskRequest request, BackendTarget target)
    {
        if (client.Logins?.pools.GetValueOrDefault(target) is { } own)
            return own;
        if (!request.LogsConnectionIn)
            return null;
        return client.Http1 is null ? Closed : (client.Logins ??= new()).pools[target] = new();
    }

    /// <summary>A login takes several requests, which must get to one task.</summary>
    internal TaskBackend? FindTask(BackendBalancer balancer) =>
        pools.Keys.Select(target => target.Backend).FirstOrDefault(balancer.Backends.Contains);

    private static ConnectionPool CreateClosed()
    {
        var pool = new ConnectionPool();
        pool.Dispose();
        return pool;
    }
}
