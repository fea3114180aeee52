using System.Net;
using Orchestrator.Proxy.Guards;

namespace Orchestrator.Proxy.Listening;

/// <summary>
/// The open connections of clients. At the limit, a new one takes the place of an old one without a request, so slow and silent clients
/// cannot keep others out. The search is the clock algorithm: a connection that was used since the last one gets a second chance.
/// </summary>
internal sealed class ConnectionTable(int maxConnections)
{
    /// <summary>Bounds the cost of a search.</summary>
    private const int MaxSteps = 256;

    private readonly Lock guard = new();
    private readonly LinkedList<ClientConnection> connections = [];
    private volatile bool isRetiring;
    private long overflows;

    internal int MaxConnections => maxConnections;

    /// <summary>The number of connections that have arrived at the limit.</summary>
    internal long Overflows => Interlocked.Read(ref overflows);

    /// <summary>From now on each response closes its connection.</summary>
    internal bool IsRetiring { get => isRetiring; set => isRetiring = value; }

    internal int Count
    {
        get
        {
            lock (guard)
                return connections.Count;
        }
    }

    /// <summary>Null: the table is full of busy connections.</summary>
    internal LinkedListNode<ClientConnection>? TryAdd(ClientConnection connection)
    {
        ClientConnection? evicted = null;
        LinkedListNode<ClientConnection> entry;
        lock (guard)
        {
            if (connections.Count >= maxConnections)
            {
                Interlocked.Increment(ref overflows);
                if ((evicted = TakeIdle()) is null)
                    return null;
            }

            entry = connections.AddLast(connection);
        }

        evicted?.Abort("the proxy has too many connections");
        return entry;
    }

    internal void Remove(LinkedListNode<ClientConnection> entry)
    {
        lock (guard)
            entry.List?.Remove(entry);
    }

    internal ClientConnection[] List()
    {
        lock (guard)
            return [.. connections];
    }

    /// <inheritdoc cref="Control.ControlCall.CloseConnections"/>
    internal void CloseAt(IPAddress own)
    {
        foreach (var connection in List())
            connection.CloseIfAt(own);
    }

    /// <summary>
    /// Closes a quarter of the load, in which each connection and each request counts once. The clients with the most load lose theirs
    /// first, and of one client the connections without a request. Returns the number of connections.
    /// </summary>
    internal int Shed()
    {
        var all = List();
        var (loads, total, closed) = (new Dictionary<ulong, int>(), 0, 0);
        foreach (var connection in all)
        {
            var (client, load) = (AddressRanges.ClientKey(connection.Peer), 1 + connection.Requests);
            loads[client] = loads.GetValueOrDefault(client) + load;
            total += load;
        }

        var rest = (total + 3) / 4;
        foreach (var connection in all.OrderByDescending(Rank).TakeWhile(_ => rest > 0))
        {
            (rest, closed) = (rest - 1 - connection.Requests, closed + 1);
            connection.Abort("the proxy is short of memory");
        }

        return closed;

        int Rank(ClientConnection connection) =>
            (2 * loads.GetValueOrDefault(AddressRanges.ClientKey(connection.Peer))) + (connection.IsBusy ? 0 : 1);
    }

    private ClientConnection? TakeIdle()
    {
        ClientConnection? found = null;
        for (var step = 0; step < MaxSteps && found is null; step++)
        {
            var oldest = connections.First!;
            connections.RemoveFirst();

            // Late in the search any connection without a request will do.
            if (oldest.Value.IsBusy || (oldest.Value.WasUsed && step < MaxSteps / 2))
                connections.AddLast(oldest);
            else
                found = oldest.Value;
            oldest.Value.WasUsed = false;
        }

        return found;
    }
}
