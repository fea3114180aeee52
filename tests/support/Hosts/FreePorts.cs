using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Orchestrator.Tests.Support;

/// <summary>
/// TCP ports on the loopback for the tests' own servers. They are below the range from which the kernel gives ports to clients, so nobody
/// takes one between its choice and its use, or while a server is restarted.
/// </summary>
internal static class FreePorts
{
    private const int First = 20_000;
    private const int Count = 12_000;

    private static int turn = RandomNumberGenerator.GetInt32(Count);

    internal static int Next()
    {
        while (true)
        {
            var port = First + (int)((uint)Interlocked.Increment(ref turn) % Count);
            if (IsFree(port))
                return port;
        }
    }

    /// <summary>It does not listen: a child that another test is just starting would keep the port until its exec.</summary>
    internal static bool IsFree(int port)
    {
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
            return true;
        }
        catch (SocketException)
        {
            return false; // another program listens there
        }
    }
}
