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
            if (connections.Count >= maxConnections && (evicted = TakeIdle()) is null)
                return null;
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
