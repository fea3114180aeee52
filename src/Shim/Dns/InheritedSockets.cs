using System.Net;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;
using Orchestrator.Linux;

namespace Orchestrator.Shim.Dns;

/// <summary>The resolvers' UDP sockets from before the shim's upgrade, with the queries that have arrived since.</summary>
internal sealed class InheritedSockets
{
    private readonly List<Socket> sockets = [];

    /// <summary>Takes ownership of the file.</summary>
    internal void Add(SafeFileHandle file)
    {
        sockets.Add(new(new SafeSocketHandle(file.DangerousGetHandle(), ownsHandle: true)));
        file.SetHandleAsInvalid();
    }

    /// <summary>Removes and returns the socket that has the port in the neighbour's network namespace; null if no socket has.</summary>
    internal Socket? Take(Socket neighbour, int port)
    {
        var found = sockets.Find(socket => ((IPEndPoint)socket.LocalEndPoint!).Port == port
            && Namespaces.ReadCookie(socket) == Namespaces.ReadCookie(neighbour));
        if (found is not null)
            sockets.Remove(found);
        return found;
    }

    /// <summary>Closes the sockets that no resolver has taken. They would keep the namespaces of ended containers alive.</summary>
    internal void Clear()
    {
        sockets.ForEach(socket => socket.Dispose());
        sockets.Clear();
    }
}
